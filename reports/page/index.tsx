/**
 * The browser side of the report: one page, drawn from the data inside it. From the top it answers
 * what broke, why, when and how to see it again; then the evidence, from the general to the single
 * operation; last, the properties that were not checked.
 */

import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import type { TimeWindow } from '../drawing/downsample.ts';
import { toLanes } from '../drawing/timeline-lanes.ts';
import type { PageData } from '../page-data.ts';
import { faultsAt } from '../text/plan-outcome.ts';
import { clock, clockMs, span } from '../virtual-time.ts';
import { bytes, count, durations, speedUp, verificationRows } from '../wording.ts';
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

/** Time shown at first on each side of the first violation. */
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
  // Everything that has a time must fit.
  const ends = [...report.phases, ...report.faults].map((stretch) => stretch.untilUs);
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
  const none = <p>Nothing was left out of what this case promises to check.</p>;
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
        Everything else of this run is in <code>{summary.runDir}</code>.
      </footer>
    </section>
  );
}

/** Faults in force at the moment under the pointer. The charts say their own values. */
function Readout({ report, view }: PageData & { view: View }): JSX.Element {
  const cursor = useShared(view.cursorUs);
  if (cursor === undefined) {
    return <p class="readout soft">Point at a moment to read its values.</p>;
  }
  const faults = faultsAt(report.faults, cursor);
  return <p class="readout">{`${clockMs(cursor)}: ${faults.join(', ') || 'no fault in force'}`}</p>;
}

/** The figures of a run. Real servers have no scale, and their time is that of the wall. */
function Facts({ report }: PageData): JSX.Element {
  const { summary } = report;
  const { operations, cluster, memory } = summary;
  const length = clock(summary.simulatedSeconds * 1e6);
  const terms: Term[] = [];
  if (cluster === undefined) terms.push(['preset', summary.preset], ['length', length]);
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
      ['splits, merges, moves', `${cluster.splits}, ${cluster.merges}, ${cluster.peerMoves}`],
      ['TSO outages', durations(cluster.withoutTso)],
      ['reads of other replicas', cluster.replicaReads],
      ['regions whose leader died', durations(cluster.leaderless)],
    );
  }
  // A quota of 0 means that this run tracked no memory: nothing to say, rather than a zero.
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
  return counts.length === 0 ? 'servers of others' : counts.join(', ');
}

mount<PageData>('report', (data) => <Page {...data} />);
