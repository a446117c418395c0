import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { count, counted } from '../../../base/counted.ts';
import { clockMs } from '../../../base/virtual-time.ts';
import { describeLogExtent } from '../../html/log-extent.ts';
import type { LogLine } from '../../model/run-report.ts';
import { isRecoveredPanic, RECOVERED_PANIC } from '../../wording/recovered-panic.ts';
import { searchFor } from '../../wording/search.ts';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { FileLink } from '../parts/file-link.tsx';
import { LISTS } from '../parts/list-state.ts';
import { LogText, unescaped } from '../parts/log-text.tsx';
import { useObserved } from '../parts/observable.ts';
import { IS_PRINTING } from '../parts/printing.ts';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { SearchField } from '../parts/search-field.tsx';
import { TimeLink } from '../time/time-link.tsx';

/** Only the lines near the cursor are rendered: a page of them, and a margin on each side. */
const PAGE = 80;
const MARGIN = 20;

/** The logs of all nodes in order of time, scrolled to the cursor. */
export function Logs(run: Run): JSX.Element {
  const { logs } = run.log;
  const { search: words = '', only: node = '' } = useObserved(LISTS.logs);
  const nodes = useMemo(() => [...new Set(logs.map((line) => line.node))].sort(), [logs]);
  const found = useMemo(() => {
    const own = logs.filter((line) => node === '' || line.node === node);
    const matches = searchFor(words);
    return own.filter((one) => matches(`${clockMs(one.atUs)} ${one.node} ${unescaped(one.line)}`));
  }, [logs, node, words]);
  const files = run.files?.logs ?? [];
  const tools = (
    <>
      <select
        aria-label="Node"
        value={node}
        onChange={(event) => LISTS.logs.set({ search: words, only: event.currentTarget.value })}
      >
        <option value="">all nodes</option>
        {nodes.map((name) => (
          <option key={name}>{name}</option>
        ))}
      </select>
      <SearchField
        things="log lines"
        examples="connection or text"
        value={words}
        onSearch={(search) => LISTS.logs.set({ search, only: node })}
      />
    </>
  );
  return (
    <Card id="logs" title="Logs" tools={tools}>
      <Lines {...run} lines={found} isSearched={words.trim() !== ''} />
      <p class="footnote">
        {found.length < logs.length && `${count(found.length)} of `}
        {describeLogExtent(run.log, run.report.firstViolation)}{' '}
        {files.length > 0 && [
          'The whole logs: ',
          files.map((path) => [<FileLink path={path} />, ' ']),
        ]}
        {logs.some(({ line }) => isRecoveredPanic(line)) && RECOVERED_PANIC}
      </p>
    </Card>
  );
}

interface LinesProps extends Run {
  readonly lines: readonly LogLine[];
  /** A match can be anywhere in its line, so such lines are shown whole. */
  readonly isSearched: boolean;
}

function Lines({ report, view, lines, isSearched }: LinesProps): JSX.Element {
  const atUs = useObserved(view.cursor)?.atUs ?? -1;
  const current = lines.findLastIndex((line) => line.atUs <= atUs);
  // Lines with the same time as the current one must stay reachable, however many there are.
  const anchor = Math.max(
    0,
    lines.findIndex((line) => line.atUs === lines[current]?.atUs),
  );
  const isPrinting = useObserved(IS_PRINTING);
  const from = isPrinting ? 0 : Math.max(0, anchor - (anchor % PAGE) - MARGIN);
  const until = isPrinting
    ? lines.length
    : Math.max(anchor - (anchor % PAGE) + PAGE, current) + MARGIN;
  const rows = lines.slice(from, until).map((line, i) => (
    <div key={from + i} class={from + i >= anchor && from + i <= current ? 'line current' : 'line'}>
      <TimeLink view={view} atUs={line.atUs} />
      <span class="soft">{line.node}</span>
      <LogText line={line.line} />
    </div>
  ));
  const first = report.firstViolation;
  const before = first === undefined ? -1 : lines.filter((line) => line.atUs <= first.atUs).length;
  if (first !== undefined && before >= from && before <= until) {
    const text = `${clockMs(first.atUs)} first sign of the failure (${first.check})`;
    rows.splice(
      before - from,
      0,
      <div key="violation" class="here">
        {text}
      </div>,
    );
  }
  const turnTo = ({ atUs: us }: LogLine, { currentTarget }: MouseEvent): void => {
    // The button moves to the other end of the new lines, and would take the focus along.
    (currentTarget as HTMLElement).closest<HTMLElement>('.log')?.focus();
    view.moveTo(us);
  };
  const more = (line: LogLine | undefined, label: string) =>
    line && (
      <button type="button" class="more" onClick={(event) => turnTo(line, event)}>
        {label}
      </button>
    );
  return (
    <ScrollBox
      label="Log lines"
      class={isSearched ? 'log searched' : 'log'}
      follows={lines[current]}
    >
      {more(lines[from - 1], counted(from, 'earlier line'))}
      {rows}
      {more(lines[until], counted(lines.length - until, 'later line'))}
      {lines.length === 0 && <p class="soft">No line matches.</p>}
    </ScrollBox>
  );
}
