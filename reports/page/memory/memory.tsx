import type { JSX } from 'preact';
import { useMemo } from 'preact/hooks';
import { count } from '../../../base/counted.ts';
import { bytes } from '../../wording/wording.ts';
import { Chart } from '../charts/chart.tsx';
import type { Run } from '../open-run.ts';
import { Card } from '../parts/card.tsx';
import { countedActions } from './actions.tsx';
import { bytesChart, provokedChart, withoutProvoked } from './memory-charts.ts';
import { MemoryCloseUp } from './memory-close-up.tsx';

/** A statement that used less than this part of its quota is of no interest. */
const NOTABLE = 0.1;

/** Whether memory played any part in the run. */
export function hasMemorySection({ memory }: Run['report']): boolean {
  if (memory === undefined) return false;
  const { maxConsumed = 0, quota = 0, isCulprit = false } = memory.worst ?? {};
  return isCulprit || memory.actions.length > 0 || maxConsumed > quota * NOTABLE;
}

/** Memory of statements against their quota, the actions taken, and the worst statement. */
export function Memory({ report, view }: Run): JSX.Element | undefined {
  const { memory, summary, configuration } = report;
  const [spec, provoked] = useMemo(() => {
    if (memory === undefined) return [];
    if (summary.coverage?.verificationBreaches === undefined) return [bytesChart(memory)];
    return [bytesChart(withoutProvoked(memory)), provokedChart(memory)];
  }, [memory]);
  if (memory === undefined || spec === undefined) return undefined;
  const { quota, actions, worst } = memory;
  const all = Object.values(summary.memory?.actions ?? {}).reduce((sum, times) => sum + times, 0);
  const hasProbe = configuration.some(
    ({ name, value }) => name === 'quota-probe' && value === 'on',
  );
  const others = hasProbe ? '; one client lowers its own, to exceed it on purpose' : '';
  const hint = `Most statements have a quota of ${bytes(quota)}${others}.`;
  return (
    <div id="memory">
      <Card title="Quota actions" hint={hint}>
        <p>
          {countedActions(summary)}
          {actions.length < all && <span class="soft">({count(actions.length)} drawn)</span>}
        </p>
        <Chart spec={spec} report={report} view={view} />
        {provoked && <Chart spec={provoked} report={report} view={view} />}
      </Card>
      {worst?.isCulprit === false && <MemoryCloseUp worst={worst} view={view} />}
    </div>
  );
}
