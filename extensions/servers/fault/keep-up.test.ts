import { join } from 'node:path';
import { expect, test } from 'vitest';
import { decidePlan } from '../../../runner/settings/decide-plan.ts';
import { resolveOptions } from '../../../runner/settings/options.ts';
import { keepUpLimits, readClusterFile } from '../process/cluster-file.ts';
import { observedShortfalls } from './fault-shortfalls.ts';
import { sampleFault } from './fault-support.ts';
import { inspectKeepUp, keepUpRefusal } from './keep-up.ts';

const limits = keepUpLimits(
  readClusterFile(join(import.meta.dirname, '../../../examples/tidb-cluster.yaml')),
);

function warningsOf(nemesis: string): string[] {
  const options = resolveOptions(
    'ledger',
    { target: 'local', tikv: 4, runTimeUs: 60e6, nemeses: [nemesis] },
    () => '1',
  );
  return inspectKeepUp(limits, decidePlan(options)).map(({ detail }) => detail);
}

test('the limit of a kind protects only that kind', () => {
  const isUp = (name: string): boolean => name !== 'tikv-0';
  expect(keepUpRefusal(limits, 'tikv-1', isUp)).toContain('lower keep-up');
  expect(keepUpRefusal(limits, 'pd-1', isUp)).toBeUndefined();
});

test('the faults that keep-up will drop are counted before the run', () => {
  expect(warningsOf('all_kill')).toEqual([
    expect.stringContaining('drop 6 of 9 faults (all_kill): lower keep-up'),
  ]);
  expect(warningsOf('random_kill')).toEqual([]);
});

test('the result has one line for the faults of a nemesis that were dropped for one reason', () => {
  const done = {
    ...sampleFault('kill', 'pd-0'),
    nemesis: 'all_kill',
    hit: 'pd-0',
    tookEffect: true,
    crowdedOut: false,
    healed: true,
    effect: '',
    note: '',
  };
  const dropped = { ...done, tookEffect: false, crowdedOut: true, note: 'lower keep-up' };
  expect(observedShortfalls([done, dropped, dropped])).toEqual([
    '2 of 3 faults of all_kill had no effect: lower keep-up',
  ]);
});
