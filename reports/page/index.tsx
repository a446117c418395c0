/**
 * The browser side of the report: one page, rendered from its embedded data. From the top it shows
 * what failed, why and when, and how to reproduce it; then the evidence, from overview to single
 * operations; and finally what was not checked.
 */

import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { TimeWindow } from '../drawing/downsample.ts';
import { toLanes } from '../drawing/timeline-lanes.ts';
import type { PageData } from '../page-data.ts';
import { describeLeaderWaits, describeTsoOutages } from '../recovery.ts';
import { faultsAt } from '../text/plan-outcome.ts';
import { clock, clockMs, span } from '../virtual-time.ts';
import { bytes, count, speedUp, verificationRows } from '../wording.ts';
import { Charts } from './charts/charts.tsx';
import { Memory } from './charts/memory.tsx';
import { Timeline } from './charts/timeline.tsx';
import { useShared, View } from './charts/view.tsx';
import { Evidence, Smallest } from './evidence.tsx';
import { Log } from './log.tsx';
import { CopyableCommand, mount, Section, type Term, Terms } from './parts.tsx';
import { PlanTable } from './plan-table.tsx';
import { Rerun } from './rerun.tsx';
import { Checks, Verdict } from './verdict.tsx';

/** Initial time range on each side of the first violation. */
const CLOSE_UP_US = 60_000_000;

function Page(data: PageData): JSX.Element {
  const view = useMemo(() => viewOf(data), [data]);
  const { report, keyOperations } = data;
  const lanes = useMemo(() => toLanes({ ...report, operations: keyOperations }), [data]);
  const commands = report.commands.map(
    (each): Term => [each.purpose, <CopyableCommand {...each} />],
  );
  return (
    <>
      <Verdict {...data} />
      <Evidence {...data} />
      <Terms class="commands" terms={commands} />
      {data.shrunk && <Smallest {...data.shrunk} />}
      <Rerun {...data} />
      <Checks {...data} />
      <Section id="timeline" title="Timeline" tools={<RangeButtons {...data} view={view} />}>
        <Timeline
          view={view}
          lanes={lanes}
          label="timeline of nodes and faults"
          violationUs={report.firstViolation?.atUs}
        />
        <Readout {...data} view={view} />
        <Charts {...data} view={view} />
      </Section>
      <Log {...data} />
      <Memory {...data} view={view} />
      <PlanTable {...data} view={view} />
      <Facts {...data} />
      <NotChecked {...data} />
      <Configuration {...data} />
    </>
  );
}

/** The whole run, or the time around the first violation. */
function viewOf({ report }: PageData): View {
  // The range must include every phase and fault.
  const ends = [...report.phases, ...report.faults].map((interval) => interval.untilUs);
  const toUs = Math.max(1_000_000, report.summary.simulatedSeconds * 1e6, ...ends);
  const view = new View({ fromUs: 0, toUs });
  if (report.firstViolation !== undefined) view.show(around(report.firstViolation.atUs));
  return view;
}

function around(atUs: number): TimeWindow {
  return { fromUs: atUs - CLOSE_UP_US, toUs: atUs + CLOSE_UP_US };
}

function RangeButtons({ report, view }: PageData & { view: View }): JSX.Element {
  const range = useShared(view.range);
  const first = report.firstViolation;
  return (
    <>
      <button type="button" onClick={() => view.show(view.whole)}>
        Whole run
      </button>
      {first !== undefined && (
        <button type="button" onClick={() => view.show(around(first.atUs))}>
          Around the first violation
        </button>
      )}
      <span class="soft">
        {clock(range.fromUs)} to {clock(range.toUs)}. Drag to zoom.
      </span>
    </>
  );
}

function NotChecked({ report }: PageData): JSX.Element {
  const items = report.notChecked.map((sentence) => <li key={sentence}>{sentence}</li>);
  const none = <p>All checks of this case were run.</p>;
  return <Section title="Not checked">{items.length === 0 ? none : <ul>{items}</ul>}</Section>;
}

function Configuration({ report }: PageData): JSX.Element {
  const { versions, summary } = report;
  return (
    <section>
      <details>
        <summary>Configuration</summary>
        <Terms class="facts" terms={report.configuration.map(({ name, value }) => [name, value])} />
      </details>
      <footer>
        Wavetank {versions.wavetank} on Node {versions.node}.{' '}
        {summary.cluster !== undefined && 'Times are virtual. '}
        The other files of this run are in <code>{summary.runDir}</code>.
      </footer>
    </section>
  );
}

/** The faults that are active at the time under the pointer. Charts show their own values. */
function Readout({ report, view }: PageData & { view: View }): JSX.Element {
  const cursor = useShared(view.cursorUs);
  if (cursor === undefined) {
    return <p class="readout soft">Hover over a chart to see its values.</p>;
  }
  const faults = faultsAt(report.faults, cursor);
  return <p class="readout">{`${clockMs(cursor)}: ${faults.join(', ') || 'no active fault'}`}</p>;
}

/** The statistics of a run. Real servers have no scale, and run on wall-clock time. */
function Facts({ report }: PageData): JSX.Element {
  const { summary } = report;
  const { operations, cluster, memory } = summary;
  const length = clock(summary.simulatedSeconds * 1e6);
  const terms: Term[] = [];
  if (cluster === undefined) terms.push(['preset', summary.preset], ['duration', length]);
  else {
    terms.push(
      ['scale, preset', `${summary.scale}, ${summary.preset}`],
      ['simulated time', length],
      ['wall time', `${span(summary.wallSeconds * 1e6)} (${speedUp(summary)})`],
    );
  }
  terms.push(['seed', summary.seed]);
  if (summary.hash !== '') terms.push(['trace hash', summary.hash]);
  terms.push(
    ['operations ok', count(operations.ok)],
    ['operations fail, info', `${count(operations.fail)}, ${count(operations.info)}`],
    ...verificationRows(summary),
    ['cluster', nodes(report)],
  );
  if (cluster !== undefined) {
    terms.push(
      ['events', count(summary.events)],
      ['elections, leader transfers', `${cluster.elections}, ${cluster.leaderTransfers}`],
      ['splits, merges, peer moves', `${cluster.splits}, ${cluster.merges}, ${cluster.peerMoves}`],
      ['TSO outages', describeTsoOutages(cluster)],
      ['replica reads', cluster.replicaReads],
      ['recovery', describeLeaderWaits(cluster)],
    );
  }
  // A quota of 0 means that this run tracked no memory, so the rows are omitted.
  if (memory !== undefined && memory.quota !== 0) {
    const actions = Object.entries(memory.actions).map(([name, times]) => `${name} ${times}`);
    terms.push(
      ['tracked memory, quota', `${bytes(memory.peakTracked)}, ${bytes(memory.quota)}`],
      ['memory actions', actions.join(', ') || 'none'],
    );
  }
  terms.push(['harness memory', bytes(summary.peakMemoryBytes)]);
  return <Terms class="facts" terms={terms} />;
}

const NODE_KINDS: Readonly<Record<string, string>> = { tidb: 'TiDB', tikv: 'TiKV', pd: 'PD' };

function nodes({ nodes: all }: PageData['report']): string {
  const kinds = [...new Set(all.map(({ kind }) => kind))];
  const counts = kinds.map((kind) => {
    const number = all.filter((node) => node.kind === kind).length;
    return `${number} ${NODE_KINDS[kind] ?? kind}`;
  });
  return counts.length === 0 ? 'external servers' : counts.join(', ');
}

mount<PageData>('report', (data) => <Page {...data} />);
