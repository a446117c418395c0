import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { describeScale } from '../../wording/memory-words.ts';
import { Chart } from '../charts/chart.tsx';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { actionsChart, nodesChart } from './memory-charts.ts';
import { MemoryCloseUp } from './memory-close-up.tsx';
import { hasVerifications, Verifications } from './verifications.tsx';

/** A statement that used less than this part of its quota is of no interest. */
const NOTABLE = 0.1;

/** Whether memory played any part in the run. */
export function hasMemorySection(report: Run['report']): boolean {
  const { memory } = report;
  if (hasVerifications(report)) return true;
  if (memory === undefined) return false;
  const { maxConsumed = 0, quota = 0, isCulprit = false } = memory.worst ?? {};
  return isCulprit || memory.actions.length > 0 || maxConsumed > quota * NOTABLE;
}

/** The verifications, the actions taken, the memory of each node, and the worst statement. */
export function Memory(run: Run): JSX.Element {
  const { report, view } = run;
  const { worst } = report.memory ?? {};
  return (
    <div id="memory">
      <Verifications {...run} id="capacity" axis="rows" />
      <Actions {...run} />
      {worst?.isCulprit === false && (
        <MemoryCloseUp worst={worst} view={view} scale={describeScale(report.summary)} />
      )}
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
  const hasProbe = configuration.some(
    ({ name, value }) => name === 'quota-probe' && value === 'on',
  );
  const probe = hasProbe && 'One client lowers its own quota, to exceed it on purpose.';
  const hint = [probe, describeScale(summary)].filter(Boolean).join(' ');
  return (
    <Card id="actions" title="What TiDB did at a memory limit" hint={hint}>
      {specs.map((spec) => (
        <Chart key={spec.name} spec={spec} report={report} view={view} />
      ))}
    </Card>
  );
}
