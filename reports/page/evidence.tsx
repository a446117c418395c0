import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { ChainEntry } from '../../checker/ledger/chain-excerpt.ts';
import { drawScene, shrunkLanes, shrunkTimelineEndUs } from '../drawing/timeline-lanes.ts';
import type { Scene } from '../model/run-report.ts';
import type { PageData, PageOperation, ShrunkRun } from '../page-data.ts';
import { describeNoReturn, formatRunSize } from '../text/shrink-text.ts';
import { clockMs, span } from '../virtual-time.ts';
import { MemoryCloseUp } from './charts/memory.tsx';
import { Timeline } from './charts/timeline.tsx';
import { View } from './charts/view.tsx';
import { type Columns, CopyableCommand, Section, share, Table } from './parts.tsx';
import { Steps } from './steps.tsx';

/**
 * Operations that are not listed: the ledger's final read is too large, and the finding already
 * describes `progress`.
 */
const HIDDEN: Readonly<Record<string, readonly string[]>> = { ledger: ['progress', 'read'] };

/**
 * The operations that the findings refer to, those of the headline first, each with a bar for its
 * duration.
 */
function Operations({ report, keyOperations }: PageData): JSX.Element | null {
  const { checks, headline, summary } = report;
  const deciding = checks.find(({ name }) => name === headline?.violated)?.ops ?? [];
  const rank = ({ index }: PageOperation): number => (deciding.includes(index) ? 0 : 1);
  const hidden = HIDDEN[summary.case] ?? ['progress'];
  const operations = keyOperations
    .filter(({ f }) => !hidden.includes(f))
    .sort((a, b) => rank(a) - rank(b));
  if (operations.length === 0) return null;
  const fromUs = Math.min(...operations.map(({ invokedAtUs }) => invokedAtUs));
  const untilUs = Math.max(...operations.map(({ completedAtUs }) => completedAtUs));
  const place = ({ invokedAtUs, completedAtUs }: PageOperation): Record<string, string> => ({
    'margin-left': share(invokedAtUs - fromUs, untilUs - fromUs),
    width: share(completedAtUs - invokedAtUs, untilUs - fromUs),
  });
  const failure = ({ outcome, error = '' }: PageOperation) =>
    outcome !== 'ok' && <div class="unknown">{`${OUTCOMES[outcome]}: ${error}`}</div>;
  const interval = `${clockMs(fromUs)} to ${clockMs(untilUs)}`;
  const columns: Columns<PageOperation> = [
    ['#', 'num', (op) => `#${op.index}`],
    ['client', 'tight', (op) => `client ${op.process}`],
    ['operation', 'wide', (op) => [op.words, failure(op)]],
    ['started', 'num', (op) => clockMs(op.invokedAtUs)],
    ['took', 'num tight', (op) => span(op.completedAtUs - op.invokedAtUs)],
    operations.length > 1 && [interval, 'when', (op) => <div style={place(op)} />],
  ];
  return (
    <div class="scene">
      <h2>What the clients saw</h2>
      <Table class="stack operations" columns={columns} rows={operations} />
    </div>
  );
}

const OUTCOMES = { fail: 'failed', info: 'outcome unknown' } as const;

const STATES = { sound: '', wrong: '✗', missing: 'missing' } as const;

/** Columns for the account's entries around the incorrect one. */
const CHAIN_COLUMNS: Columns<ChainEntry> = [
  ['entry', 'num', ({ entry }) => entry ?? 'NULL'],
  [
    'amount',
    'num',
    ({ amount }) => (amount === null ? 'NULL' : `${amount < 0 ? '' : '+'}${amount}`),
  ],
  ['balance', 'num', ({ state, balance }) => (state === 'missing' ? '–' : (balance ?? 'NULL'))],
  ['written by', 'tight', writerOf],
  ['', 'invalid', ({ state }) => STATES[state]],
];

/** Entry 0 of each account is written by the loader. */
function writerOf({ op, entry }: ChainEntry): string {
  if (op !== undefined) return `transfer #${op}`;
  return entry === 0 ? 'the loader' : 'no transfer';
}

/** Evidence for the headline: the leaders, the statement, or the transactions. */
export function Evidence(data: PageData): JSX.Element {
  const { report } = data;
  const { firstViolation: violation, memory, retraced, checks, headline } = report;
  const failed = checks.filter(({ verdict, chain }) => verdict === 'invalid' && chain);
  const { chain } = failed.find(({ name }) => name === headline?.violated) ?? failed[0] ?? {};
  const culprit = memory?.worst?.isCulprit === true ? memory.worst : undefined;
  const hasSteps = retraced !== undefined && retraced.steps.length > 0;
  return (
    <>
      {violation?.scene && <Leaders {...data} scene={violation.scene} atUs={violation.atUs} />}
      {culprit && <MemoryCloseUp worst={culprit} plan={retraced?.plan} />}
      {chain && (
        <Table
          class="entries"
          caption={`Account ${chain.account}, as returned by the final read`}
          columns={CHAIN_COLUMNS}
          rows={chain.entries}
          rowProps={({ state }) => ({ class: state })}
        />
      )}
      {hasSteps && <Steps retraced={retraced} faults={report.faults} />}
      {!violation?.scene && !culprit && !hasSteps && <Operations {...data} />}
    </>
  );
}

/** The events before the first violation: a timeline of the leaders, and a list. */
function Leaders({ report, scene, atUs }: PageData & { scene: Scene; atUs: number }): JSX.Element {
  const { title, reigns, steps } = scene;
  const sentence = report.headline?.sentence ?? '';
  const { lanes, ...whole } = drawScene(scene, report.faults, atUs, sentence);
  const view = useMemo(() => new View(whole), [scene]);
  const label = `${title}; the same events are listed below`;
  return (
    <div class="scene">
      <h2>{title}</h2>
      {reigns.length > 0 && <Timeline view={view} lanes={lanes} label={label} violationUs={atUs} />}
      <ol class="steps">
        {steps.map(({ atUs, node, text }, i) => (
          <li key={i}>
            <time>{clockMs(atUs)}</time> <b>{node}</b> {text}
          </li>
        ))}
        <li class="invalid">
          <time>{clockMs(atUs)}</time> {sentence}
        </li>
      </ol>
    </div>
  );
}

/** The smallest run with the same failure: its faults, and when the failure became inevitable. */
export function Smallest(shrunk: ShrunkRun): JSX.Element {
  // The shrunk run has its own time axis.
  const view = useMemo(() => new View({ fromUs: 0, toUs: shrunkTimelineEndUs(shrunk) }), []);
  const { before, after, command, words } = shrunk;
  const columns: Columns<(typeof words)[number]> = [
    ['remaining', '', ({ part }) => part],
    ['without it', '', ({ without }) => without],
    ['threshold', 'wide', ({ breaksAt }) => breaksAt.join('; ')],
  ];
  return (
    <Section id="smallest" title="Smallest failure" hint={`of ${formatRunSize(before)}`}>
      <p>
        It still fails with {formatRunSize(after)}.
        {describeNoReturn(shrunk).map((words) => ` ${words}`)}
      </p>
      <Timeline view={view} lanes={shrunkLanes(shrunk)} label="timeline of the smallest failure" />
      <div class="scroll">{words.length > 0 && <Table columns={columns} rows={words} />}</div>
      <CopyableCommand command={command} purpose="Run the smallest failure" />
    </Section>
  );
}
