import { expect, test } from 'vitest';
import { Rng } from '../cluster/sim/rng.ts';
import { topologyOf } from './faults/targets.ts';
import { findNemesis, NEMESES } from './index.ts';
import { JEPSEN_NEMESES } from './jepsen.ts';
import { planProblems } from './plan/plan-problems.ts';

const topology = topologyOf({ tidb: 2, tikv: 3, pd: 3 });

function faultsOf(name: string) {
  const round = findNemesis(name)?.generate({ random: new Rng('1', 'any'), topology, startUs: 0 });
  return (round?.faults ?? []).map((fault) => ({ ...fault, nemesis: name }));
}

test.each(JEPSEN_NEMESES.map(({ name }) => name))('%s plans faults that can run', (name) => {
  const faults = faultsOf(name) as Parameters<typeof planProblems>[0]['faults'];
  expect(faults).not.toEqual([]);
  expect(planProblems({ faults }, topology, 1e9)).toEqual([]);
  expect(NEMESES.map((nemesis) => nemesis.name)).not.toContain(name);
});

test.each([
  ['partition-pd-leader', /^partition pd-leader$/],
  ['partition-half', /^partition [^,]+(,[^,]+){3}$/],
  ['kill-kv', /^kill tikv-\d$/],
  ['stop-kv', /^stop tikv-\d$/],
  ['pause-db', /^pause tidb-\d$/],
])('%s hits what its name says', (name, expected) => {
  expect(faultsOf(name).map(({ fault, target }) => `${fault} ${target}`)).toEqual([
    expect.stringMatching(expected),
  ]);
});

test('in a ring every node reaches a majority, and no two the same one', () => {
  const reached = faultsOf('partition-ring').map(({ parameters: { from } = {} }) =>
    topology.nodes.map(({ name }) => name).filter((name) => !String(from).includes(name)),
  );
  expect(reached.map(({ length }) => length)).toEqual(Array(8).fill(5));
  expect(new Set(reached.map(String)).size).toBe(8);
});
