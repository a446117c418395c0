/**
 * Faults in sequence. A path that waits, retries or recovers is seldom taken, and a defect on it
 * often does harm only if something changes meanwhile. So a second fault waits for the path, and
 * aims at its node, its region or the role of PD's leader.
 *
 * Steps of background work, and the replicas of a region, are normally too close together for a
 * split, merge or move to fit between them. So each round also slows down some work with fault
 * points.
 */

import { SECOND_US } from '../base/time-units.ts';
import {
  FAULT_POINT_NAMES,
  FAULT_POINTS,
  type FaultPointName,
} from '../cluster/shared/fault-points.ts';
import { MARKED_PATH_NAMES } from '../cluster/shared/rare-paths.ts';
import type { Suspension, TriggerEvent } from '../cluster/shared/trigger-event.ts';
import { pointFault } from './fault-points.ts';
import type { UncheckedFault } from './faults/fault.ts';
import { oneOf, someOf } from './faults/targets.ts';
import { REGION_LEADER, THERE } from './faults/trigger-events.ts';
import type { FaultOfRound, Nemesis, RandomSource } from './nemesis.ts';
import { type FaultSpec, faultBetween, logUniform, MS_US } from './plan/round.ts';
import { CHANGE_PAIRS, regionChanges } from './region-changes.ts';

/** A longer run gets new second faults this often. */
const ROUND_US = 300 * SECOND_US;
/** Rare paths that a round waits for. A run takes few of them. */
const PATHS_PER_ROUND = 12;

/** The largest `nth` for each kind of wait, by how often it happens. */
const MAX_NTH: Readonly<Record<Suspension, number>> = {
  'lock-wait': 32,
  'quorum-read': 16,
  retry: 32,
  'gc-round': 2,
  'pd-campaign': 2,
  'pd-renewal': 16,
  'pd-save-window': 8,
  'pd-save-ids': 2,
  'pd-tso-wait': 4,
  'pd-operator': 8,
};
const SUSPENSIONS = Object.keys(MAX_NTH) as Suspension[];
const MAX_NTH_OF_PATH = 4;

/** Paths of the executor hold no request that a fault could meet. */
const PATHS = MARKED_PATH_NAMES.filter((name) => !/^(?:sql|memory)\./.test(name));
/** Points that hold a message back, or deliver it again later. */
const LATE_MESSAGES = FAULT_POINT_NAMES.filter(
  (name) => name.split('.').length === 3 && FAULT_POINTS[name].delayUs > 0,
);

interface SecondFault extends FaultSpec {
  /** The range of its duration. */
  readonly lastsUs: readonly [least: number, most: number];
}

/** Up to the duration of a few requests. */
const BRIEF_US = [5 * MS_US, 200 * MS_US] as const;
/** Around PD's lease of 3 s, which it renews every second. */
const LEASE_US = [SECOND_US, 6 * SECOND_US] as const;
/** Up to more than the lease of a region's leader and an election timeout. */
const ELECTION_US = [SECOND_US, 24 * SECOND_US] as const;

function onRegion(operation: string): SecondFault {
  return { fault: 'region_operation', target: THERE, parameters: { operation }, lastsUs: BRIEF_US };
}

function always(target: FaultPointName, lastsUs: SecondFault['lastsUs']): SecondFault {
  const delayUs = Math.min(FAULT_POINTS[target].delayUs, lastsUs[0]);
  const parameters = { percent: 100, ...(delayUs > 0 && { delayUs }) };
  return { fault: 'point', target, parameters, lastsUs };
}

function isolated(target: string, lastsUs: SecondFault['lastsUs']): SecondFault {
  return { fault: 'partition', target, parameters: { direction: 'both' }, lastsUs };
}

/** Changes of the region's leader, range or members, and faults of the node of the event. */
const AT_REGION: readonly SecondFault[] = [
  onRegion('transfer-leader'),
  onRegion('split'),
  onRegion('merge-with-sibling'),
  onRegion('move-region'),
  always('raft.abdication', BRIEF_US),
  { fault: 'kill', target: THERE, lastsUs: BRIEF_US },
  { fault: 'pause', target: THERE, lastsUs: ELECTION_US },
  isolated(REGION_LEADER, ELECTION_US),
];

/** Ways in which a PD member loses its role, its memory or its time. */
const AT_PD: readonly SecondFault[] = [
  { fault: 'power_cut', target: THERE, lastsUs: BRIEF_US },
  { fault: 'pause', target: THERE, lastsUs: LEASE_US },
  { fault: 'skew', target: THERE, parameters: { offsetUs: 10 * SECOND_US }, lastsUs: LEASE_US },
  isolated(THERE, LEASE_US),
  always('pd.resign', LEASE_US),
  always('pd.etcd-transfer', LEASE_US),
  always('pd.tso-save-failure', LEASE_US),
];

/** PD's events about one region also meet changes of that region. */
const PD_ON_REGION: readonly TriggerEvent[] = [
  'pd-operator',
  'pd.operator-cancelled',
  'pd.stale-route',
];

function secondFaultsOf(event: TriggerEvent): readonly SecondFault[] {
  // A store receives the steps of operators.
  if (!event.startsWith('pd') || event === 'pd.operator-step.duplicate') return AT_REGION;
  if (!PD_ON_REGION.includes(event)) return AT_PD;
  return [...AT_PD, ...AT_REGION.filter(({ fault }) => fault === 'region_operation')];
}

/** The event that a fault waits for, and the fault: `lock-wait > split`. */
export function pairOf({
  after,
  fault,
  target,
  parameters = {},
}: FaultSpec & Pick<UncheckedFault, 'after'>): string | undefined {
  const { operation = fault === 'point' ? target : fault } = parameters;
  return after && `${after.event} > ${operation}`;
}

const SECOND_PAIRS = [...SUSPENSIONS, ...PATHS, ...LATE_MESSAGES].flatMap((event) =>
  secondFaultsOf(event).map((second) => pairOf({ ...second, after: { event, nth: 1 } }) as string),
);

/** Every pair that the nemesis generates. */
export const FAULT_PAIRS: readonly string[] = [...new Set([...SECOND_PAIRS, ...CHANGE_PAIRS])];

export const SEQUENCE_NEMESIS: Nemesis = {
  name: 'fault_sequences',
  origin: 'wavetank',
  summary:
    'wait for rare paths, waits and late messages, and aim a second fault at their node or region; beside all other nemeses',
  isBackground: true,
  awaitsOwnEvents: true,
  generate({ random, topology, startUs, endUs = Number.POSITIVE_INFINITY }) {
    const untilUs = Math.min(endUs, startUs + ROUND_US);

    const following = (event: TriggerEvent, most: number): FaultOfRound =>
      secondFault(random, event, logUniform(random, 1, most));
    const late = oneOf(random, LATE_MESSAGES);
    const faults = [
      faultBetween(pointFault(late, random, untilUs - startUs), startUs, untilUs),
      following(late, MAX_NTH_OF_PATH),
      ...someOf(random, SUSPENSIONS, 2).map((event) => following(event, MAX_NTH[event])),
      ...someOf(random, PATHS, PATHS_PER_ROUND).map((event) => following(event, MAX_NTH_OF_PATH)),
      ...regionChanges({ random, topology, startUs, endUs: untilUs }, late),
    ];
    return { faults, untilUs };
  },
};

/** Half of them begin before the node can take its next step. */
function secondFault(random: RandomSource, event: TriggerEvent, nth: number): FaultOfRound {
  // A long fault stops the clients, so the others are three times as likely.
  const weighted = secondFaultsOf(event).flatMap((each) =>
    each.lastsUs === ELECTION_US ? [each] : [each, each, each],
  );
  const { lastsUs, ...spec } = oneOf(random, weighted);
  const atUs = random.nextInt(2) === 0 ? 0 : logUniform(random, 50, 10 * MS_US);
  const pick = spec.fault === 'region_operation' && { pick: random.nextInt(6) };
  const picked = { ...spec, parameters: { ...spec.parameters, ...pick } };
  const untilUs = atUs + logUniform(random, ...lastsUs);
  return { ...faultBetween(picked, atUs, untilUs), after: { event, nth } };
}
