/**
 * # Every error needs a cause
 *
 * A simulated error carries its cause (`cluster/checks/causes/`), and `FAULTS_WITH_EFFECT` maps
 * that cause to the fault behind it. An error of a real server shows only a symptom. So
 * `FAULT_TABLE` says for each fault which symptoms it can explain on real servers, from which
 * nodes, and for how long after its heal.
 *
 *     symptoms.ts ─▶ this file ─▶ fault-periods.ts ─┬─▶ error-causes.ts: every failed request
 *     of an error                 the run's faults  ├─▶ quorum-progress.ts
 *                                                   └─▶ ../contract/: statements under pressure
 *
 * `fault-table.system.test.ts` tests the table in the simulation, by causing each symptom of each
 * row with one of its faults alone.
 */
import { SECOND_US } from '../../base/time-units.ts';
import type { Disruption } from '../../cluster/shared/failed-request.ts';
import type { FaultName } from '../../nemesis/faults/fault-kinds.ts';
import type { Symptom } from '../errors/symptoms.ts';

/** Where a fault acts, as seen by a client. Its own TiDB also counts as `any TiDB`. */
export type FaultPlace = 'own TiDB' | 'any TiDB' | 'TiKV' | 'PD';

export interface TableRow {
  readonly faults: readonly FaultName[];
  readonly place: FaultPlace;
  readonly symptoms: readonly Symptom[];
}

export const KILLS = ['kill', 'power_cut', 'stop', 'restart'] as const;
/** These also act on the connections of clients. */
const ON_ALL_LINKS = ['pause', 'clog', 'loss', 'corrupt', 'reset', 'delay'] as const;
const ON_LINKS = [...ON_ALL_LINKS, 'partition', 'bridge'] as const;
const ON_DISKS = ['stall_disk', 'slow_disk'] as const;
const ON_SERVERS = [...KILLS, ...ON_LINKS, ...ON_DISKS] as const;

export const FAULTS_WITH_EFFECT: Readonly<Record<Disruption['effect'], readonly FaultName[]>> = {
  down: [...KILLS, 'scale_out'],
  pause: ['pause'],
  link: ON_LINKS,
  disk: ON_DISKS,
  point: ['point'],
  recovery: [...ON_SERVERS, 'point'],
};

/** A kind of fault that is in no row explains nothing. Nor does a fault point that is mild. */
export const FAULT_TABLE: readonly TableRow[] = [
  {
    faults: [...KILLS, ...ON_ALL_LINKS, 'scale_out'],
    place: 'own TiDB',
    symptoms: ['lost connection'],
  },
  { faults: ON_LINKS, place: 'own TiDB', symptoms: ['PD timeout', 'storage error', 'lost lock'] },
  // Other transactions wait for its locks.
  { faults: [...KILLS, ...ON_LINKS, 'scale_out'], place: 'any TiDB', symptoms: ['long wait'] },
  {
    faults: [...ON_SERVERS, 'point'],
    place: 'TiKV',
    symptoms: ['storage error', 'lost lock', 'long wait'],
  },
  // Without PD, a new leader cannot sync its max_ts, and a transaction cannot extend its TTL.
  {
    faults: [...ON_SERVERS, 'point'],
    place: 'PD',
    symptoms: ['PD timeout', 'storage error', 'lost lock', 'long wait'],
  },
  // A pessimistic lock is acknowledged before it is replicated.
  {
    faults: ['scheduler', 'region_operation', 'scale_out'],
    place: 'TiKV',
    symptoms: ['lost lock'],
  },
  // A scale-in stops a store that has no peer left, but that cached routes may still name.
  { faults: ['scale_out'], place: 'TiKV', symptoms: ['undetermined commit'] },
  // Timestamps follow PD's clock, and a TTL is measured in timestamps.
  { faults: ['skew', 'strobe'], place: 'PD', symptoms: ['lost lock', 'long wait'] },
];

/** An election takes up to 20 s and may have to be repeated, and a lock lasts 20 s longer. */
export const RECOVERY_US = 60 * SECOND_US;

/** The steps of the slowest recovery, which may follow each other. */
const SLOWEST_RECOVERY_SECONDS = {
  /** A peer notices its removal after 130 s without a leader, and a second one may follow it. */
  stalePeers: 2 * 130,
  /** Votes may split several times, and an election timeout is at most 20 s. */
  elections: 11 * 20,
  /** A new PD leader waits this long for the regions, which report every 60 s. */
  heartbeats: 5 * 60,
};

/** After so much time without a fault, a missing leader or route is no longer a fault's effect. */
export const LONGEST_RECOVERY_US =
  Object.values(SLOWEST_RECOVERY_SECONDS).reduce((sum, seconds) => sum + seconds) * SECOND_US;

/** A request that begins this long after the heal can still show the symptom. */
export const AFTERMATH_US: Readonly<Record<Symptom, number>> = {
  'lost connection': 5 * SECOND_US,
  'storage error': RECOVERY_US,
  'undetermined commit': RECOVERY_US,
  'PD timeout': RECOVERY_US,
  'lost lock': RECOVERY_US,
  'long wait': RECOVERY_US,
};

export function explainedBy(fault: FaultName, place: FaultPlace): Symptom[] {
  const rows = FAULT_TABLE.filter((row) => row.place === place && row.faults.includes(fault));
  return rows.flatMap(({ symptoms }) => symptoms);
}

/** Whether a kind of fault explains that its own target fails a health check. */
export function stopsServer(fault: string): boolean {
  return ON_SERVERS.some((name) => name === fault);
}
