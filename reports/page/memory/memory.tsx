import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { count } from '../../../base/counted.ts';
import { totalOf } from '../../../checker/counters.ts';
import { mechanismsIn } from '../../../checker/quota/mechanism-counts.ts';
import { scaleIn } from '../../../checker/rows/size.ts';
import { countersOf } from '../../model/result-counters.ts';
import { memoryCountersOf } from '../../wording/panics.ts';
import { bytes } from '../../wording/wording.ts';
import { Chart } from '../charts/chart.tsx';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { countedActions } from './actions.tsx';
import { Mechanisms } from './mechanisms.tsx';
import { actionsChart, nodesChart } from './memory-charts.ts';
import { MemoryCloseUp } from './memory-close-up.tsx';
import { Verifications } from './verifications.tsx';

/** A statement that used less than this part of its quota is of no interest. */
const NOTABLE = 0.1;

/** Whether memory played any part in the run. */
export function hasMemorySection({ memory, summary }: Run['report']): boolean {
  if (mechanismsIn(memoryCountersOf(summary)?.mechanisms).length > 0) return true;
  if (memory === undefined) return false;
  const { maxConsumed = 0, quota = 0, isCulprit = false } = memory.worst ?? {};
  return isCulprit || memory.actions.length > 0 || maxConsumed > quota * NOTABLE;
}

/** The mechanisms, the verifications, the actions taken, the memory of each node, and the worst statement. */
export function Memory(run: Run): JSX.Element {
  const { report, view } = run;
  const { worst } = report.memory ?? {};
  return (
    <div id="memory">
      <Mechanisms
        table={memoryCountersOf(report.summary)?.mechanisms}
        isSimulated={report.summary.servers === undefined}
      />
      <Verifications {...run} id="capacity" axis="rows" />
      <Actions {...run} />
      {worst?.isCulprit === false && <MemoryCloseUp worst={worst} view={view} />}
    </div>
  );
}

function Actions({ report, view }: Run): JSX.Element | null {
  const { memory, summary, configuration } = report;
  const specs = useMemo(
    () => (memory ? [actionsChart(memory) ?? [], nodesChart(memory)].flat() : []),
    [memory],
  );
  if (memory === undefined) return null;
  const { quota, actions } = memory;
  const all = totalOf(summary.memory?.actions);
  const hasProbe = configuration.some(
    ({ name, value }) => name === 'quota-probe' && value === 'on',
  );
  const others = hasProbe ? '; one client lowers its own, to exceed it on purpose' : '';
  const scale = scaleIn(countersOf(summary).size);
  const scaled = scale > 1 ? ` in this model, which is ${bytes(scale * quota)} at full size` : '';
  const hint = `A statement can take several. Most have a quota of ${bytes(quota)}${scaled}${others}.`;
  return (
    <Card title="Quota actions" hint={hint}>
      <p>
        {countedActions(summary)}
        {actions.length < all && <span class="soft">({count(actions.length)} drawn)</span>}
      </p>
      {specs.map((spec) => (
        <Chart key={spec.name} spec={spec} report={report} view={view} />
      ))}
    </Card>
  );
}
