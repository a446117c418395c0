import { formatCommand } from '../../base/format-command.ts';
import { SECOND_US } from '../../base/time-units.ts';
import {
  FAULT_POINT_NAMES,
  FAULT_POINTS,
  isFaultPoint,
} from '../../cluster/shared/fault-points.ts';
import { DDL_OWNER, ROLES, type Topology } from './targets.ts';

/**
 * The kinds of fault that a plan may contain. The manual, plan validation, the injector and the
 * reports all read this one table.
 */

/** To add a kind of fault, start here: the compiler then names every table that lacks it. */
export type FaultName =
  | 'kill'
  | 'power_cut'
  | 'stop'
  | 'restart'
  | 'pause'
  | 'partition'
  | 'bridge'
  | 'clog'
  | 'loss'
  | 'corrupt'
  | 'duplicate'
  | 'reorder'
  | 'reset'
  | 'delay'
  | 'skew'
  | 'strobe'
  | 'slow_disk'
  | 'stall_disk'
  | 'scheduler'
  | 'region_operation'
  | 'scale_out'
  | 'schema_change'
  | 'point'
  | 'cut'
  | 'black_hole'
  | 'deadlock'
  | 'quota_cancel';

/** Operations that PD can run on one region. */
export const REGION_OPERATIONS = [
  'transfer-leader',
  'move-region',
  'move-neighbour-in',
  'merge-with-sibling',
  'split',
] as const;

export function isRegionOperation(text: string): text is (typeof REGION_OPERATIONS)[number] {
  return REGION_OPERATIONS.some((operation) => operation === text);
}

/** The changes of a case's table. The simulation has only the first two beside writers. */
export const SCHEMA_CHANGES = [
  'add-index',
  'add-unique-index',
  'add-column',
  'widen-column',
  'change-partitions',
  'cancel-job',
  'scratch-tables',
] as const;
export const SIMULATED_CHANGES: readonly string[] = SCHEMA_CHANGES.slice(0, 2);

/** Work in flight that a fault can be timed to hit. */
export const WORKS = ['commit', 'spill'] as const;

export type WorkInFlight = (typeof WORKS)[number];

/** How long a fault waits for work in flight. Without any, it begins at the end of that time. */
export const MAX_WAIT_US: Readonly<Record<WorkInFlight, number>> = {
  commit: 5 * SECOND_US,
  spill: 20 * SECOND_US,
};

/** The values that one parameter of a kind of fault accepts. */
export interface ParameterRule {
  /** Completes the message `expected …`. */
  readonly expected: string;
  accepts(value: number | string, topology: Topology): boolean;
  /** Whether it may be left out. */
  readonly optional?: true;
  /** Its value if it is left out. */
  readonly otherwise?: number | string;
}

/** The targets that a kind of fault accepts. */
export interface TargetRule {
  /** Describes the valid targets, for the manual. */
  readonly expected: string;
  /** The valid target names in a cluster. */
  names(topology: Topology): readonly string[];
  /** A comma-separated list of targets is a single fault, not one fault per target. */
  readonly asOne?: true;
  /** The message for an unknown target, if that is not a node. */
  unknown?(name: string): string;
}

/**
 * The effect of a fault on its target.
 *
 * - `down`: the process is gone, and loses its volatile state.
 * - `unresponsive`: the process is alive, but responds to nobody, not even to clients.
 * - `degraded`: the node responds to clients, but nodes may not reach each other in time.
 * - `mild`: every node still reaches the others in time, so liveness invariants keep applying.
 */
type Impact = 'down' | 'unresponsive' | 'degraded' | 'mild';

export interface FaultKind {
  /** Describes the effect on the target, for the manual. */
  readonly summary: string;
  readonly target: TargetRule;
  readonly parameters: Readonly<Record<string, ParameterRule>>;
  readonly impact: Impact;
  /** Such faults run one at a time, in the order of their starts, and take as long as they need. */
  readonly isQueued?: true;
  /**
   * How a failure's headline mentions the fault after the name of its node, while it is active and
   * after it ended; a duration follows. Undefined: headlines do not mention it.
   */
  readonly circumstance: { readonly during: string; readonly after: string } | undefined;
}

/** A latency above one day is a mistake in the unit; µs. */
const LATENCY_MAX_US = 86_400_000_000;
/** The clock of a machine with a dead battery is off by decades; µs. */
const OFFSET_MAX_US = 50 * 365 * LATENCY_MAX_US;
const COUNT_MAX = 16;

/** Any node, or a role that is resolved when the fault begins. */
const NODE: TargetRule = {
  expected: 'a node, `pd-leader` or `pd-follower`',
  names: ({ nodes }) => [...nodes.map(({ name }) => name), ...ROLES],
};
/** Nodes that stay connected to each other. */
const GROUP: TargetRule = { ...NODE, expected: 'one node or several', asOne: true };
const NODE_WITH_DISK: TargetRule = {
  expected: 'a store or PD member, `pd-leader` or `pd-follower`',
  names: ({ nodes }) => NODE.names({ nodes: nodes.filter(({ kind }) => kind !== 'tidb') }),
};
/** Only a run of an application has instances. */
const INSTANCE: TargetRule = {
  expected: 'an instance of an application',
  names: ({ instances = [] }) => instances,
};
const PROCESS: TargetRule = {
  expected: `${NODE.expected}; or ${INSTANCE.expected}`,
  names: (topology) => [...NODE.names(topology), ...INSTANCE.names(topology)],
};
/** The leader of PD. */
const PD: TargetRule = { expected: '`pd`', names: () => ['pd'] };
/** Only the case of a TiDB cluster has a table that can be changed. */
function ifChangeable({ nodes, instances }: Topology, name: string): string[] {
  return instances === undefined && nodes.some(({ kind }) => kind === 'tidb') ? [name] : [];
}

const TABLE: TargetRule = {
  expected: '`table`, that of a built-in case on TiDB',
  names: (topology) => ifChangeable(topology, 'table'),
};

function orDdlOwner(rule: TargetRule): TargetRule {
  return {
    ...rule,
    expected: `${rule.expected}; or \`${DDL_OWNER}\``,
    names: (topology) => [...rule.names(topology), ...ifChangeable(topology, DDL_OWNER)],
  };
}

const COMPONENT: TargetRule = {
  expected: '`tidb`, `tikv` or `pd`',
  names: () => ['tidb', 'tikv', 'pd'],
};

const POINT: TargetRule = {
  expected: 'the name of a fault point',
  names: () => FAULT_POINT_NAMES,
  unknown: (name) => `no fault point "${name}": see: ${formatCommand('list', ['points'])}`,
};

function integer(min: number, max: number): ParameterRule {
  return {
    expected: `a whole number from ${min} to ${max}`,
    accepts: (value) => Number.isInteger(value) && Number(value) >= min && Number(value) <= max,
  };
}

function oneWordOf(words: readonly string[]): ParameterRule {
  return {
    expected: `one of ${words.join(', ')}`,
    accepts: (value) => words.some((known) => known === value),
  };
}

const NODE_LIST: ParameterRule = {
  expected: 'names of nodes, separated by commas',
  accepts: (value, topology) =>
    value === '' ||
    String(value)
      .split(',')
      .every((name) => NODE.names(topology).includes(name)),
};

const PERCENT = integer(0, 100);
const DURATION = integer(0, LATENCY_MAX_US);
const OFFSET = integer(-OFFSET_MAX_US, OFFSET_MAX_US);
/** Selects one of several candidates, modulo their number. */
const PICK: ParameterRule = { ...integer(0, 1_000_000), optional: true };

const ZERO_IF_ABSENT = { optional: true, otherwise: 0 } as const;
/** With `from`, a packet fault affects only the links to and from those nodes. */
const ON_PACKETS = {
  correlation: { ...PERCENT, ...ZERO_IF_ABSENT },
  from: { ...NODE_LIST, optional: true },
  pick: PICK,
} as const;
const PACKET_SHARE = { percent: PERCENT, ...ON_PACKETS };

export const FAULT_KINDS: Readonly<Record<FaultName, FaultKind>> = {
  kill: {
    summary: 'the process is killed (SIGKILL), and restarted when the fault ends',
    target: orDdlOwner(PROCESS),
    parameters: { pick: PICK },
    impact: 'down',
    circumstance: { during: 'down for', after: 'restarted after' },
  },
  power_cut: {
    summary: 'the machine loses power and all unsynced writes, and boots when the fault ends',
    target: NODE,
    parameters: { pick: PICK },
    impact: 'down',
    circumstance: { during: 'without power for', after: 'restarted after a power cut of' },
  },
  stop: {
    summary: 'the process is told to exit (SIGTERM), and restarted when the fault ends',
    target: NODE,
    parameters: { pick: PICK },
    impact: 'down',
    circumstance: { during: 'stopped for', after: 'restarted after a stop of' },
  },
  restart: {
    summary:
      'after all earlier restarts, the node transfers its leaders, gets SIGTERM and starts again; the fault ends when it serves',
    target: NODE,
    parameters: { pick: PICK },
    impact: 'down',
    isQueued: true,
    circumstance: { during: 'restarting for', after: 'back from a planned restart of' },
  },
  pause: {
    summary: 'the process is suspended (SIGSTOP), and resumed when the fault ends',
    target: orDdlOwner(NODE),
    parameters: { pick: PICK },
    impact: 'unresponsive',
    circumstance: { during: 'paused for', after: 'back from a pause of' },
  },
  partition: {
    summary: 'messages between these nodes and others are dropped',
    target: orDdlOwner(GROUP),
    parameters: {
      direction: { ...oneWordOf(['both', 'in', 'out']), optional: true, otherwise: 'both' },
      // Absent: from all other nodes.
      from: { ...NODE_LIST, optional: true },
      pick: PICK,
    },
    impact: 'degraded',
    circumstance: { during: 'partitioned for', after: 'back from a partition of' },
  },
  bridge: {
    summary: 'the other nodes are partitioned into two sides, and only this node reaches both',
    target: NODE,
    parameters: { side: NODE_LIST, pick: PICK },
    impact: 'degraded',
    circumstance: { during: 'bridging a partition for', after: 'back from a partial partition of' },
  },
  clog: {
    summary: 'messages to and from the node are held until the fault ends, then arrive in order',
    target: NODE,
    parameters: { pick: PICK },
    impact: 'unresponsive',
    circumstance: undefined,
  },
  loss: {
    summary: 'packets that the node sends are lost; TCP retransmits them',
    target: NODE,
    parameters: PACKET_SHARE,
    impact: 'degraded',
    circumstance: undefined,
  },
  corrupt: {
    summary: 'packets that the node sends are corrupted; TCP retransmits them',
    target: NODE,
    parameters: PACKET_SHARE,
    impact: 'degraded',
    circumstance: undefined,
  },
  duplicate: {
    summary: 'one-way messages that the node sends arrive twice',
    target: NODE,
    parameters: PACKET_SHARE,
    impact: 'mild',
    circumstance: undefined,
  },
  reorder: {
    summary: 'one-way messages that the node sends arrive out of order',
    target: NODE,
    parameters: PACKET_SHARE,
    impact: 'mild',
    circumstance: undefined,
  },
  reset: {
    summary: 'requests and responses that the node sends fail with a connection reset',
    target: NODE,
    parameters: PACKET_SHARE,
    impact: 'degraded',
    circumstance: undefined,
  },
  delay: {
    summary: 'packets that the node sends are delayed by the latency, plus or minus the jitter',
    target: NODE,
    parameters: {
      latencyUs: DURATION,
      jitterUs: { ...DURATION, ...ZERO_IF_ABSENT },
      ...ON_PACKETS,
    },
    impact: 'degraded',
    circumstance: undefined,
  },
  skew: {
    summary: 'the wall clock of the node is shifted by the offset',
    target: NODE,
    parameters: { offsetUs: OFFSET, pick: PICK },
    impact: 'mild',
    circumstance: {
      during: 'whose clock had been skewed for the last',
      after: 'after a clock skew lasting',
    },
  },
  strobe: {
    summary: 'the wall clock of the node jumps ahead and back, once per period',
    target: NODE,
    parameters: { offsetUs: OFFSET, periodUs: integer(1, LATENCY_MAX_US), pick: PICK },
    impact: 'mild',
    circumstance: { during: 'with a strobing clock for', after: 'after a clock strobe lasting' },
  },
  slow_disk: {
    summary: 'disk syncs take longer by the factor, by the latency, or both',
    target: NODE_WITH_DISK,
    parameters: {
      factor: { ...integer(2, 100_000), optional: true },
      latencyUs: { ...integer(1, LATENCY_MAX_US), optional: true },
      pick: PICK,
    },
    impact: 'degraded',
    circumstance: undefined,
  },
  stall_disk: {
    summary: 'disk syncs hang until the fault ends',
    target: NODE_WITH_DISK,
    parameters: { pick: PICK },
    impact: 'degraded',
    circumstance: undefined,
  },
  scheduler: {
    summary: 'PD runs a scheduler that moves, shuffles or merges regions',
    target: PD,
    parameters: {
      scheduler: {
        expected: 'the name of a scheduler',
        accepts: (value) => typeof value === 'string' && value !== '',
      },
    },
    impact: 'mild',
    circumstance: undefined,
  },
  region_operation: {
    summary:
      'PD runs one operation on a region: the first, the n-th in key order, or that of an event',
    target: PD,
    parameters: { operation: oneWordOf(REGION_OPERATIONS), pick: PICK, region: PICK },
    impact: 'mild',
    circumstance: undefined,
  },
  scale_out: {
    summary: 'new nodes join the cluster, and leave when the fault ends',
    target: COMPONENT,
    parameters: { count: integer(1, COUNT_MAX) },
    impact: 'degraded',
    circumstance: undefined,
  },
  schema_change: {
    summary:
      'the table is altered beside its writers; when the fault ends, it is compared with its indexes and altered back',
    target: TABLE,
    parameters: { change: oneWordOf(SCHEMA_CHANGES) },
    impact: 'mild',
    circumstance: undefined,
  },
  point: {
    summary:
      'the code takes a legal but rare turn at a fault point, in this share of its passes; on real servers, `pick` selects a single TiDB node',
    target: POINT,
    parameters: {
      percent: PERCENT,
      delayUs: { ...integer(1, LATENCY_MAX_US), optional: true },
      pick: PICK,
    },
    // Some points are mild; see `isMild`.
    impact: 'degraded',
    circumstance: undefined,
  },
  cut: {
    summary: 'SQL connections to all nodes break, before a statement arrives or after it has run',
    target: INSTANCE,
    parameters: { percent: PERCENT },
    impact: 'mild',
    circumstance: undefined,
  },
  black_hole: {
    summary: 'SQL connections stay open, but nothing arrives in either direction until it ends',
    target: INSTANCE,
    parameters: {},
    impact: 'mild',
    circumstance: undefined,
  },
  deadlock: {
    summary: 'locking statements in a transaction fail with error 1213, which rolls it back',
    target: INSTANCE,
    parameters: { percent: PERCENT },
    impact: 'mild',
    circumstance: undefined,
  },
  quota_cancel: {
    summary: 'statements in a transaction fail with the memory quota error; it stays open',
    target: INSTANCE,
    parameters: { percent: PERCENT },
    impact: 'mild',
    circumstance: undefined,
  },
};

export function isFaultName(name: string): name is FaultName {
  return Object.hasOwn(FAULT_KINDS, name);
}

/** The parameters of a fault, with the defaults of those that it leaves out. */
export function parametersOf(planned: {
  readonly fault: FaultName;
  readonly parameters: Readonly<Record<string, number | string>>;
}): Readonly<Record<string, number | string>> {
  const defaults = Object.entries(FAULT_KINDS[planned.fault].parameters).flatMap(
    ([name, { otherwise }]) => (otherwise === undefined ? [] : [[name, otherwise] as const]),
  );
  return { ...Object.fromEntries(defaults), ...planned.parameters };
}

/** Whether liveness invariants keep applying during a fault. */
export function isMild(fault: FaultName, target: string): boolean {
  if (fault === 'point' && isFaultPoint(target)) return FAULT_POINTS[target].isMild;
  return FAULT_KINDS[fault].impact === 'mild';
}

/** The error message for a name that is not a kind of fault. */
export function unknownFault(name: string): string {
  return `unknown fault "${name}", expected one of ${Object.keys(FAULT_KINDS).join(', ')}`;
}

/**
 * Every count of faults is of those that took effect. Fault points are counted by their firings.
 */
export function countsAsFault(record: {
  readonly fault: string;
  readonly tookEffect: boolean;
}): boolean {
  return record.tookEffect && record.fault !== 'point';
}
