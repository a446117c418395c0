import { expect, test } from 'vitest';
import { sampleReport } from '../../testing/samples/sample-report.ts';
import { faultsAround } from '../wording/plan-outcome.ts';
import { withSides } from './bridges.ts';
import { faultStrip } from './fault-strip.ts';
import { toLanes } from './timeline-lanes.ts';

const { nodes, plan, faults } = sampleReport({ verdict: 'valid' });

test('a bridge is shown on the nodes that it separates', () => {
  const bridge = { fault: 'bridge', target: 'pd-0' } as const;
  const shown = withSides({
    nodes: nodes.slice(0, 4),
    plan: plan.slice(0, 1).map((one) => ({ ...one, ...bridge, parameters: { side: 'tikv-0' } })),
    faults: faults.slice(0, 1).map((one) => ({ ...one, ...bridge, hit: 'pd-0' })),
  });
  expect(faultsAround(shown, 80_000_000)).toContain('pd-0 (separates tikv-0 from tidb-0, tidb-1;');
  const lanes = toLanes({ nodes: nodes.slice(0, 4), faults: shown, operations: [], phases: [] });
  expect(lanes.map(({ name, spans }) => `${name}: ${spans[0]?.label}`)).toEqual([
    'tidb-0: cannot reach tikv-0',
    'tidb-1: cannot reach tikv-0',
    'pd-0: bridge',
    'tikv-0: cannot reach tidb-0, tidb-1',
  ]);
});

test('a chart marks faults only if there are visible pauses between them', () => {
  expect(faultStrip(faults).length).toBeGreaterThan(5);
  const constant = faults.map((_, i) => ({ atUs: i, untilUs: i + 1, tookEffect: true }));
  expect(faultStrip(constant)).toEqual([]);
});
