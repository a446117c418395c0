import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { ALL_CASES } from '../../../cases/index.ts';
import { NEMESES } from '../../../nemesis/index.ts';
import { decidePlan } from '../../../runner/settings/decide-plan.ts';
import { resolveOptions } from '../../../runner/settings/options.ts';
import { optionsOfSeed } from '../../../runner/soak/generate-run.ts';
import { GENERATOR_VERSION, type Swarm } from '../../../runner/soak/swarm.ts';
import { REAL_RUNS, REAL_SEARCHES } from '../../../runner/soak/swarm-run-time.ts';
import { realTarget } from '../real-target.ts';
import { onTarget, possibleOn } from './generate-on-target.ts';

const target = `processes:${fileURLToPath(new URL('../../../examples/galera.yaml', import.meta.url))}`;
const { nodes: topology, problemWith } = realTarget({ target });
if (!topology || !problemWith) throw new Error('the example names no servers');
const options = { ...resolveOptions('ledger', { target }, () => '1'), topology };
const nemeses = possibleOn(
  options,
  NEMESES.map(({ name }) => name),
);

test('a soak uses only the nemeses that its servers support', () => {
  expect(nemeses).toEqual(expect.arrayContaining(['random_kill', 'pause', 'partition_one']));
  expect(nemeses).not.toEqual(expect.arrayContaining(['storm']));
  expect(nemeses.filter((name) => /skew|disk|tikv/.test(name))).toEqual([]);
});

test('every generated run is supported by the servers', () => {
  const swarm: Swarm = {
    pins: { target },
    nemeses,
    runTime: REAL_RUNS,
    generatorVersion: GENERATOR_VERSION,
    product: 'MariaDB',
  };
  const plan = { case: ALL_CASES, swarm, checkDeterminism: false } as const;
  const generated = Array.from({ length: 100 }, (_, seed) =>
    optionsOfSeed(String(seed), plan, onTarget),
  );
  for (const run of generated) {
    expect(run.case).not.toBe('memory');
    expect(run.topology).toMatchObject(topology);
    expect(run.caseOverrides).not.toHaveProperty('txnMode');
    expect(decidePlan(run).faults.filter(problemWith)).toEqual([]);
  }
  expect(new Set(generated.map((run) => run.case)).size).toBeGreaterThan(8);
  expect(new Set(generated.flatMap((run) => run.nemeses))).toEqual(new Set(nemeses));
});

test('a seed of the case memory runs for minutes, with only the nemeses that were named', () => {
  for (const named of [undefined, ['pause']]) {
    const pins = { target, ...(named && { nemeses: named }) };
    const swarm: Swarm = { pins, nemeses, runTime: REAL_SEARCHES, product: 'TiDB' };
    for (const seed of ['1', '2', '3', '4', '5']) {
      const run = optionsOfSeed(seed, { case: 'memory', swarm, checkDeterminism: false }, onTarget);
      expect(run).toMatchObject({ seed, preset: 'hot', nemeses: named ?? [] });
      expect(run.caseOverrides).toEqual({});
      expect(run.runTimeUs).toBeGreaterThanOrEqual(REAL_SEARCHES.fromUs);
    }
  }
});
