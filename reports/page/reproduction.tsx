/**
 * The browser side of a reproduction: the same seed on several versions, side by side. First
 * each verdict; then the same views of each run: memory against quota on one scale, the worst
 * statement, and its log next to the log in the issue.
 */

import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { ColumnResult, Reproduction } from '../model/reproduction.ts';
import type { ReproductionPageData, ReproductionPicture } from '../page-data.ts';
import {
  costOf,
  formatLineRun,
  ISSUE_SUMMARY,
  logNotes,
  logTable,
  outcomeOf,
} from '../reproduction-outcome.ts';
import { clockMs } from '../virtual-time.ts';
import { bytes, count, signed } from '../wording.ts';
import { actionCounts, Levels, MemoryCloseUp } from './charts/memory.tsx';
import { View } from './charts/view.tsx';
import { CopyableCommand, mount, Section, Table, textColumns } from './parts.tsx';

type Picture = ReproductionPicture | null;

function Page({ report, pictures }: ReproductionPageData): JSX.Element {
  const toUs = Math.max(1, ...pictures.map((picture) => picture?.untilUs ?? 0));
  const view = useMemo(() => new View({ fromUs: 0, toUs }), [toUs]);
  const sides = (of: (picture: Picture, column: ColumnResult) => JSX.Element | undefined) => (
    <div class="sides">
      {report.columns.map((column, i) => (
        <article key={column.title}>
          <h3>{column.title}</h3>
          {of(pictures[i] ?? null, column) ?? (pictures[i] && NOTHING)}
        </article>
      ))}
    </div>
  );
  // The peak of all runs sets the shared scale.
  const reach = pictures
    .flatMap((picture) => picture?.memory?.levels ?? [])
    .reduce((most, { consumed }) => Math.max(most, consumed), 0);
  const levels = (run: Picture) =>
    run?.memory && <Levels memory={run.memory} report={run} view={view} reach={reach} />;
  return (
    <>
      <Outcome {...report} />
      {sides(ending)}
      <Section title="Memory against quota" hint="One scale, one time axis. Drag to zoom.">
        {sides(levels)}
      </Section>
      <Section title="The worst statement">
        {sides((run) => run?.memory?.worst && <MemoryCloseUp worst={run.memory.worst} />)}
      </Section>
      <Section title="The log of the worst statement" hint="Repeated lines are collapsed.">
        <Logs {...report} />
      </Section>
    </>
  );
}

function Outcome(report: Reproduction): JSX.Element {
  const { verdict, words, cause } = outcomeOf(report);
  return (
    <header>
      <div class={`verdict ${verdict}`}>
        <h1>
          <span id="verdict">{signed(verdict, words)}</span>{' '}
          <span class="run">
            TiDB issue {report.issue}, seed {report.seed}
          </span>
        </h1>
        <p class="cause" id="cause">
          {cause}
        </p>
      </div>
      <p id="issue">{ISSUE_SUMMARY}</p>
      {report.quick && (
        <p id="quick" class="soft">
          This is the quick scenario. {report.quick.join(' ')}
        </p>
      )}
    </header>
  );
}

/** The result of a run, with a link to its report and the command that repeats it. */
function ending(picture: Picture, column: ColumnResult): JSX.Element {
  const { summary, expected, trouble, command } = column;
  if (summary === undefined) return <p class="invalid">No result: {trouble}</p>;
  const { verdict, cause, verifications, memory } = summary;
  const as = verdict === expected ? 'as expected' : `expected ${expected}`;
  return (
    <>
      <p class={verdict}>
        <b>{signed(verdict)}</b>, <span class="soft">{as}</span>
      </p>
      <p class="what">
        {picture?.firstViolation && `At ${clockMs(picture.firstViolation.atUs)}: `}
        {cause}
      </p>
      <p class="soft">
        {count(verifications.ok)} verifications succeeded, {count(verifications.failed)} failed
        {memory !== undefined &&
          `; peak memory ${bytes(memory.peakTracked)}, quota ${bytes(memory.quota)}`}
      </p>
      <p class="soft">{costOf(summary)}</p>
      <p>
        {actionCounts(memory)} {picture !== null && <a href={picture.link}>report of the run</a>}
      </p>
      <CopyableCommand command={command} />
    </>
  );
}

const NOTHING = <p class="soft">No statement tracked any memory.</p>;

function Logs(report: Reproduction): JSX.Element {
  const { head, rows } = logTable(
    report,
    (line) => `${line.found ? '✓' : '✗'} ${formatLineRun(line)}`,
  );
  return (
    <div class="wide-table">
      <Table id="logs" columns={textColumns(head)} rows={rows} />
      {logNotes(report).map((note) => (
        <p key={note} class="soft">
          {note}
        </p>
      ))}
    </div>
  );
}

mount<ReproductionPageData>('comparison', (data) => <Page {...data} />);
