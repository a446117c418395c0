import type { ComponentChildren, JSX } from 'preact';
import { useState } from 'preact/hooks';
import { counted } from '../../../base/counted.ts';
import { clock, clockMs, span } from '../../../base/virtual-time.ts';
import type { Op } from '../../../checker/history.ts';
import {
  faultsMet,
  logLinesOf,
  retracedStatements,
  statementsInValue,
} from '../../drawing/operations/context.ts';
import { type ListedOperation, transferOf } from '../../drawing/operations/listed.ts';
import { formatPlace } from '../../html/moment-link.ts';
import type { OperationReplay } from '../../model/attempt.ts';
import type { AnsweredStatement, ReplayedOperation } from '../../model/history-excerpt.ts';
import type { LogLine } from '../../model/run-report.ts';
import { asSentence } from '../../wording/wording.ts';
import type { Run } from '../open-run.ts';
import { FaultLines } from '../parts/fault-lines.tsx';
import { LogText } from '../parts/log-text.tsx';
import { type Columns, Table } from '../parts/table.tsx';
import { type Term, Terms } from '../parts/terms.tsx';
import { useSimulation } from '../parts/use-simulation.ts';
import { TimeLink } from '../time/time-link.tsx';
import { OperationLink } from './operation-link.tsx';

interface DetailsProps {
  readonly run: Run;
  readonly one: ListedOperation;
}

const PROTOCOLS: Readonly<Record<string, string>> = {
  '2pc': 'two-phase commit',
  '1pc': 'one-phase commit',
  async_commit: 'async commit',
};
/** Of the lines that others logged while an operation ran. */
const OTHER_LINES = 100;

/** One operation: its facts, its statements, the faults that it met, and its log lines. */
export function OperationDetails({ run, one }: DetailsProps): JSX.Element {
  const { report, log } = run;
  const { op } = one;
  const [replayed, setReplayed] = useState<ReplayedOperation | undefined>(undefined);
  const statements = replayed?.statements ?? retracedStatements(op, report.retraced);
  const { own, others } = logLinesOf(one, replayed?.logs ?? log.logs, replayed?.connection);
  return (
    <div class="operation-details">
      <Terms class="facts" terms={factsOf({ run, one }, replayed?.connection)} />
      {report.options && <Replay options={report.options} op={op} done={setReplayed} />}
      <h3>Statements</h3>
      {statements.length > 0 && <Table class="stack" columns={STATEMENT} rows={statements} />}
      {statements.length === 0 && (replayed ? <p>It sent none.</p> : <FromValue {...op} />)}
      <h3>Faults while it ran</h3>
      <FaultLines faults={faultsMet(op, report.faults)} />
      <h3>Log lines</h3>
      {log.logs.length > 0 && (
        <p>
          <a href={formatPlace({ section: 'logs', moment: { atUs: op.completedAtUs } })}>
            Show its end in the tab Logs
          </a>
        </p>
      )}
      {own.map(logLine)}
      {own.length === 0 && (
        <p class="soft">
          {replayed ? 'No line names it.' : 'No line on this page names its start_ts.'}{' '}
          {!replayed && run.files?.logs.length ? 'The run’s folder has the whole logs.' : ''}
        </p>
      )}
      {others.length > 0 && (
        <details>
          <summary>
            {others.length > OTHER_LINES && `The last ${OTHER_LINES} of `}
            {counted(others.length, 'other line')} while it ran
          </summary>
          {others.slice(-OTHER_LINES).map(logLine)}
        </details>
      )}
    </div>
  );
}

function factsOf({ run: { report, view }, one }: DetailsProps, connection?: number): Term[] {
  const { op, startTs, commitTs, checks } = one;
  const transfer = transferOf(op);
  const protocol = PROTOCOLS[op.txn?.protocol ?? ''];
  const times = [op.invokedAtUs, op.completedAtUs].map((us) => <TimeLink view={view} atUs={us} />);
  const facts: [string, ComponentChildren][] = [
    ...checks.map((name): [string, string] => [`✗ ${name}`, asSentence(report.rules[name] ?? '')]),
    ['ran', [times[0], ' to ', times[1]]],
    ['error', op.error],
    ['connection', connection],
    ['start_ts', startTs],
    ['commit_ts', commitTs && [commitTs, protocol && ` (${protocol})`]],
    ['styles', op.styles?.join(', ')],
    [
      'accounts',
      transfer &&
        [transfer.b, transfer.a].map((id) => [<OperationLink search={`acc${id}`} />, ' ']),
    ],
    [
      'value',
      op.value !== null && op.value !== undefined && <code>{JSON.stringify(op.value)}</code>,
    ],
  ];
  return facts.filter(([, value]) => value);
}

const STATEMENT: Columns<AnsweredStatement> = [
  ['at', 'tight', ({ atUs }) => clockMs(atUs)],
  ['node', 'tight', ({ node }) => node],
  [
    'statement and response',
    'wide',
    ({ sql, answer, failed }) => [
      <code>{sql}</code>,
      <span class={failed ? 'invalid' : ''}> → {answer}</span>,
    ],
  ],
  ['took', 'num tight', ({ atUs, untilUs }) => span(untilUs - atUs)],
];

function FromValue(op: Op): JSX.Element {
  const statements = statementsInValue(op);
  if (statements.length === 0) return <p class="soft">The history keeps only its value.</p>;
  return (
    <>
      <pre>{statements.map((sql) => `${sql};`).join('\n')}</pre>
      {transferOf(op) && (
        <p class="soft">
          These are the statements of a transfer with this one’s values.{' '}
          {op.outcome === 'fail' && 'It ended at one of the last two. '}
          {op.styles && 'Its styles changed their form.'}
        </p>
      )}
    </>
  );
}

interface ReplayProps extends Pick<OperationReplay, 'options'> {
  readonly op: Op;
  done(replayed: ReplayedOperation): void;
}

function Replay({ options, op, done }: ReplayProps): JSX.Element {
  const { reachedUs, error, start, stop } = useSimulation<OperationReplay, ReplayedOperation>();
  const isRunning = reachedUs !== undefined;
  const { index, invokedAtUs, completedAtUs } = op;
  const replay = (): void =>
    start({ options, operation: { index, invokedAtUs, completedAtUs } }, done);
  const status = isRunning
    ? `${clock(reachedUs)} of ${clock(completedAtUs)}`
    : 'Repeats the run in this page, for the exact statements, their responses and all log lines.';
  return (
    <p class="filters">
      <button type="button" onClick={isRunning ? stop : replay}>
        {isRunning ? 'Stop' : 'Replay it'}
      </button>
      <span class="soft" role="status">
        {error === '' ? status : `It could not be replayed: ${error}`}
      </span>
    </p>
  );
}

function logLine({ atUs, node, line }: LogLine): JSX.Element {
  return (
    <p>
      <span class="soft">{`${clockMs(atUs)} ${node} `}</span>
      <LogText line={line} />
    </p>
  );
}
