import { SECOND_US } from '../base/time-units.ts';
import type { PlannedFault } from './faults/fault.ts';
import { SCHEMA_CHANGES, SIMULATED_CHANGES } from './faults/fault-kinds.ts';
import { ANY_SIZE, DDL_OWNER, nodesOfKind, oneOf, someOf } from './faults/targets.ts';
import type { FaultOfRound, Nemesis, Occasion, Round } from './nemesis.ts';
import { isOffered } from './plan/offers.ts';
import { type FaultSpec, faultBetween, logUniform, MS_US } from './plan/round.ts';

/** A real job and its reversal take seconds. The last turn must leave a seed time for its job. */
const REAL_TURN_US = 32 * SECOND_US;
/** A simulated backfill costs as much as the table is large, so turns grow with the run. */
const SIMULATED_TURN = {
  leastUs: 4 * SECOND_US,
  shareOfTime: 1 / 4,
  longestOutageUs: 20 * SECOND_US,
};

/** Its jobs wait for none on the case's table, so it lasts for the whole round. */
const ON_OTHER_TABLES = 'scratch-tables';

const ON_OWNER: readonly FaultSpec[] = [
  { fault: 'kill', target: DDL_OWNER },
  { fault: 'pause', target: DDL_OWNER },
  { fault: 'partition', target: DDL_OWNER, parameters: { direction: 'both' } },
];

const ON_PD_LEADER: FaultSpec = { fault: 'kill', target: 'pd-leader' };

/** Seconds of a real turn. Each outage is long enough for an election, and no longer. */
const REAL_OUTAGES = { owner: [5, 25], store: [4, 16], pdLeader: [8, 14] } as const;

export const SCHEMA_NEMESIS: Nemesis = {
  name: 'schema_changes',
  origin: 'wavetank',
  summary:
    "beside the other nemeses, change indexes, columns and partitions of the case's table, and kill, pause or partition the DDL owner; on real servers a backfill also loses a store and PD's leader",
  isBackground: true,
  generate(occasion) {
    const { topology } = occasion;
    const isReal = topology.offers !== undefined || topology === ANY_SIZE;
    return isReal ? realRound(occasion) : simulatedRound(occasion);
  },
};

/** The part of a round that belongs to one change. */
interface ChangeTurn extends Occasion {
  readonly change: string;
  readonly lengthUs: number;
  /** The faults of which one is to hit the DDL owner. Only one turn of a round has any. */
  readonly onOwner: readonly FaultSpec[];
}

function realRound(occasion: Occasion): Round {
  const inTurns = SCHEMA_CHANGES.filter((change) => change !== ON_OTHER_TABLES);
  const { faults, untilUs } = roundOf(occasion, inTurns, REAL_TURN_US, (turn) => {
    const { random, startUs, change, onOwner } = turn;
    if (onOwner.length > 0) return [inTurn(oneOf(random, onOwner), startUs, 'owner')];
    if (SIMULATED_CHANGES.includes(change)) return storageOutages(turn);
    // Two changes of one column are the hardest pair.
    if (change === 'widen-column') return [changeIn(turn, change, MS_US)];
    // A real owner runs the jobs of a table in turn, so more pairs would crowd out later changes.
    return change === 'add-column' ? occasionalIndex(turn) : [];
  });
  const beside = faultBetween(specOf(ON_OTHER_TABLES), occasion.startUs, untilUs);
  return { faults: [...faults, beside], untilUs };
}

function simulatedRound(occasion: Occasion): Round {
  const { leastUs, shareOfTime, longestOutageUs } = SIMULATED_TURN;
  const turnUs = Math.max(leastUs, Math.round(occasion.startUs * shareOfTime));
  const outageUs = Math.round(Math.min(turnUs / 2, longestOutageUs));
  return roundOf(occasion, SIMULATED_CHANGES, turnUs, (turn) => {
    const { random, startUs, onOwner } = turn;
    if (onOwner.length === 0) return occasionalIndex(turn);
    const fromUs = startUs + logUniform(random, MS_US, 100 * MS_US);
    return [faultBetween(oneOf(random, onOwner), fromUs, fromUs + outageUs)];
  });
}

/** Gives each change a turn, in a random order. */
function roundOf(
  { random, topology, startUs }: Occasion,
  changes: readonly string[],
  lengthUs: number,
  faultsBeside: (turn: ChangeTurn) => FaultOfRound[],
): Round {
  // Chaos Mesh cannot pause a process.
  const onOwner = ON_OWNER.filter(
    (spec) => isOffered(topology, spec) && !(topology === ANY_SIZE && spec.fault === 'pause'),
  );
  const hitChange = oneOf(random, SIMULATED_CHANGES);
  // New partitions come last: they give the table a new id, which fails the queued jobs.
  const order = someOf(random, changes, changes.length).toSorted(
    (a, b) => Number(a === 'change-partitions') - Number(b === 'change-partitions'),
  );
  const faults = order.flatMap((change, position) => {
    const turn: ChangeTurn = {
      random,
      topology,
      startUs: startUs + position * lengthUs,
      change,
      lengthUs,
      onOwner: change === hitChange ? onOwner : [],
    };
    return [changeIn(turn, change), ...faultsBeside(turn)];
  });
  return { faults, untilUs: startUs + changes.length * lengthUs };
}

function specOf(change: string): FaultSpec {
  return { fault: 'schema_change', target: 'table', parameters: { change } };
}

function changeIn({ startUs, lengthUs }: ChangeTurn, change: string, laterUs = 0): FaultOfRound {
  return faultBetween(specOf(change), startUs + laterUs, startUs + Math.round(lengthUs * 0.8));
}

function occasionalIndex(turn: ChangeTurn): FaultOfRound[] {
  const change = oneOf(turn.random, SIMULATED_CHANGES);
  return turn.random.nextInt(3) === 0 ? [changeIn(turn, change, MS_US)] : [];
}

/** A real backfill has few turns, and the faults of other nemeses would seldom meet one. */
function storageOutages({ random, topology, startUs }: Occasion): FaultOfRound[] {
  const onStores = nodesOfKind(topology, 'tikv')
    .flatMap(({ name: target }): FaultSpec[] => [
      { fault: 'kill', target },
      { fault: 'partition', target, parameters: { direction: 'both' } },
    ])
    .filter((spec) => isOffered(topology, spec));
  return [
    ...someOf(random, onStores, 1).map((spec) => inTurn(spec, startUs, 'store')),
    ...(isOffered(topology, ON_PD_LEADER) ? [inTurn(ON_PD_LEADER, startUs, 'pdLeader')] : []),
  ];
}

function inTurn(spec: FaultSpec, turnUs: number, outage: keyof typeof REAL_OUTAGES): FaultOfRound {
  const [from, until] = REAL_OUTAGES[outage];
  return faultBetween(spec, turnUs + from * SECOND_US, turnUs + until * SECOND_US);
}

/** Whether a fault needs the client that changes the schema. */
export function needsSchemaClient({ fault, target }: Pick<FaultSpec, 'fault' | 'target'>): boolean {
  return fault === 'schema_change' || target.split(',').includes(DDL_OWNER);
}

/** A fault as the servers get it: none for a schema change, and with a node as the DDL owner. */
export function onServers(planned: PlannedFault, owner: string): PlannedFault[] {
  if (!needsSchemaClient(planned)) return [planned];
  if (planned.fault === 'schema_change') return [];
  return [{ ...planned, target: planned.target.replace(DDL_OWNER, owner) }];
}
