import type { JSX } from 'preact';
import { counted } from '../../../base/counted.ts';
import { clockMs, span } from '../../../base/virtual-time.ts';
import type {
  StatementQuotaAction,
  TrackedBytes,
  WorstStatement,
} from '../../model/memory-report.ts';
import type { Retraced } from '../../model/retraced.ts';
import { termsIn } from '../../wording/glossary.ts';
import { nameOfAction } from '../../wording/memory-words.ts';
import { PANIC } from '../../wording/panics.ts';
import { bytes } from '../../wording/wording.ts';
import { Card } from '../parts/card.tsx';
import { LogText } from '../parts/log-text.tsx';
import { ScrollBox } from '../parts/scroll-box.tsx';
import { share } from '../parts/share.ts';
import { type Columns, Table, textColumns } from '../parts/table.tsx';
import { Terms } from '../parts/terms.tsx';
import { TimeLink } from '../time/time-link.tsx';
import type { View } from '../time/view.ts';
import { ActionName, percent } from './actions.tsx';
import { isLeftOnDisk, StatementChart } from './statement-chart.tsx';

const TITLES = {
  statements: 'Highest use of a quota',
  verifications: 'Highest use of a quota by the verification',
  some: 'A statement near its quota',
};

interface CloseUpProps {
  readonly worst: WorstStatement;
  readonly plan?: Retraced['plan'];
  readonly view: View;
  /** Says that its sizes are scaled. */
  readonly scale?: string;
  /** Whether another picture already compares its results. */
  readonly isCompared?: boolean;
}

/**
 * One statement: its memory against its quota, its actions, trackers, plan and log. This is the
 * statement that the headline is about, or else the one that used most of its quota.
 */
export function MemoryCloseUp({ worst, plan, view, scale, isCompared }: CloseUpProps): JSX.Element {
  const { node, connection, beganUs, endedUs, maxConsumed, quota, peak, answers, logs } = worst;
  const part = quota > 0 ? `, ${percent(maxConsumed, quota)} of its quota of ${bytes(quota)}` : '';
  const amount = worst.isLeft
    ? isLeftOnDisk(worst)
      ? `${bytes(worst.maxDisk)} left on disk`
      : `${bytes(maxConsumed)} not released`
    : bytes(maxConsumed) + part;
  const name = worst.isCulprit ? 'The statement' : TITLES[worst.isHighestAmong ?? 'some'];
  const terms = termsIn(worst.actions.map(({ action }) => nameOfAction(action)).join(' '));
  const lines = logs.map(({ line }) => (
    <p>
      <LogText line={line} />
    </p>
  ));
  return (
    <Card title={`${name}: ${amount}`} hint={scale}>
      <p class="soft">
        {node}, connection {connection}, from <TimeLink view={view} atUs={beganUs} /> for{' '}
        {span(endedUs - beganUs)}; {endOf(worst)}
      </p>
      <StatementChart worst={worst} />
      {terms.length > 0 && <Terms class="glossary" terms={terms} />}
      {answers && !isCompared && (
        <Table class="answers" columns={RESULT_COLUMNS} rows={[answers]} />
      )}
      <div class="pair">
        {peak !== undefined && !isLeftOnDisk(worst) && (
          <Trackers peak={peak} isLeft={worst.isLeft} />
        )}
        {worst.actions.length > 0 && actionTable(worst, view)}
      </div>
      <pre>{worst.sql.trim()}</pre>
      {plan !== undefined && (
        <details>
          <summary>Plan</summary>
          <ScrollBox label="Plan">
            <Table class="plan" columns={textColumns(plan.columns)} rows={plan.rows} />
          </ScrollBox>
        </details>
      )}
      {logs.length > 0 && (
        <details>
          <summary>Log of {node}, from the first action to the end of the statement</summary>
          <ScrollBox label={`Log of ${node} from ${clockMs(beganUs)}`} class="log">
            {lines}
          </ScrollBox>
        </details>
      )}
    </Card>
  );
}

const RESULT_COLUMNS: Columns<readonly string[]> = [
  ['result with this quota', 'invalid', ([limited]) => limited],
  ['without a quota', '', ([, unlimited]) => unlimited],
];

function endOf(worst: WorstStatement): string {
  const { errorCode, errorText, maxDisk, isLeft, actions } = worst;
  if (isLeftOnDisk(worst)) return 'it ended without removing its temporary file';
  const disk = maxDisk > 0 ? `it spilled ${bytes(maxDisk)} to disk; ` : '';
  if (isLeft) return `${disk}it ended without releasing this memory`;
  if (errorText === undefined) return `${disk}it succeeded`;
  // The rest of TiDB's message is advice.
  const [message] = errorText.split('. Please try');
  const verb = actions.some(({ action }) => action === PANIC) ? 'panicked' : 'ended';
  return `${disk}it ${verb} with ${errorCode === undefined ? '' : `error ${errorCode}: `}${message}`;
}

/** The last actions decide the outcome, so only the earlier ones are folded. */
const LAST_ACTIONS = 7;

function actionTable({ actions, quota }: WorstStatement, view: View): JSX.Element {
  const hasTokens = actions.some(({ tokensLeft }) => tokensLeft !== undefined);
  const columns: Columns<StatementQuotaAction> = [
    ['at', 'tight', ({ atUs }) => <TimeLink view={view} atUs={atUs} />],
    ['action', 'tight', ({ action }) => <ActionName action={action} />],
    hasTokens && ['tokens', 'num', ({ tokensLeft }) => tokensLeft],
    ['tracked', 'num tight', ({ consumed }) => bytes(consumed)],
    quota > 0 && ['of quota', 'num tight', ({ consumed }) => percent(consumed, quota)],
  ];
  const rowProps = (one: StatementQuotaAction) => ({
    class: one === actions.at(-1) ? 'current' : '',
  });
  const tableOf = (label: string, rows: readonly StatementQuotaAction[]) => (
    <ScrollBox label={label}>
      <Table class="stack labelled" columns={columns} rows={rows} rowProps={rowProps} />
    </ScrollBox>
  );
  const earlier = actions.slice(0, -LAST_ACTIONS);
  return (
    <div>
      {earlier.length > 0 && (
        <details>
          <summary>{counted(earlier.length, 'earlier action')}</summary>
          {tableOf('Earlier quota actions', earlier)}
        </details>
      )}
      {tableOf('Quota actions', actions.slice(-LAST_ACTIONS))}
    </div>
  );
}

/** The memory trackers at the peak, with one bar each. */
function Trackers({ peak, isLeft }: { peak: TrackedBytes; isLeft: boolean }): JSX.Element {
  type Row = TrackedBytes & { readonly depth: number };
  const rowsOf = (tracker: TrackedBytes, depth: number): Row[] => [
    { ...tracker, depth },
    ...tracker.children.flatMap((child) => rowsOf(child, depth + 1)),
  ];
  const name = (row: Row) => <span style={{ paddingLeft: `${row.depth * 16}px` }}>{row.name}</span>;
  const columns: Columns<Row> = [
    [isLeft ? 'after it ended' : 'at the peak', 'tight', name],
    ['tracked', 'num tight', (row) => bytes(row.consumed)],
    [
      '',
      'wide',
      (row) => <div class="bar" style={{ width: share(row.consumed, peak.consumed) }} />,
    ],
  ];
  return <Table class="peak" columns={columns} rows={rowsOf(peak, 0)} />;
}
