import { expect, test } from 'vitest';
import { Rng } from '../cluster/sim/rng.ts';
import { SCHEMA_CHANGES } from './faults/fault-kinds.ts';
import { DDL_OWNER, type Topology, topologyOf } from './faults/targets.ts';
import type { FaultOfRound } from './nemesis.ts';
import { SCHEMA_NEMESIS } from './schema-changes.ts';

const NODES = topologyOf({ tidb: 2, tikv: 4, pd: 3 });
const ALL_TARGETS = [...NODES.nodes.map(({ name }) => name), 'pd-leader', DDL_OWNER];
const SEEDS = Array.from({ length: 30 }, (_, i) => String(i + 1));

function roundOf(seed: string, topology: Topology): readonly FaultOfRound[] {
  return SCHEMA_NEMESIS.generate({ random: new Rng(seed, 'test'), topology, startUs: 0 }).faults;
}

function changeOf({ parameters: { change } = {} }: FaultOfRound): number | string | undefined {
  return change;
}

/** The faults on servers, each with the change during which it begins. */
function outagesIn(faults: readonly FaultOfRound[]): string[] {
  const changes = faults.filter(({ fault }) => fault === 'schema_change');
  return faults
    .filter((fault) => !changes.includes(fault))
    .map(({ target, atUs }) => {
      const during = changes.find((change) => change.atUs < atUs && atUs < change.untilUs);
      return `${target.replace(/-\d/, '')} during ${during && changeOf(during)}`;
    })
    .sort();
}

test('on real servers a round has every change, and each outage meets a new index', () => {
  const offers = { kill: ALL_TARGETS, pause: ALL_TARGETS, partition: ALL_TARGETS };
  for (const seed of SEEDS) {
    const faults = roundOf(seed, { ...NODES, offers });
    const changes = new Set(faults.flatMap((fault) => changeOf(fault) ?? []));
    expect(changes).toEqual(new Set(SCHEMA_CHANGES));
    expect(outagesIn(faults).map((outage) => outage.replace('unique-', ''))).toEqual([
      'ddl-owner during add-index',
      'pd-leader during add-index',
      'tikv during add-index',
    ]);
  }
});

test('only the outages on offer are planned, and in the simulation only that of the owner', () => {
  for (const seed of SEEDS) {
    expect(outagesIn(roundOf(seed, { ...NODES, offers: {} }))).toEqual([]);
    expect(outagesIn(roundOf(seed, NODES))).toEqual([expect.stringMatching(/^ddl-owner /)]);
  }
});
