import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import type { FaultName } from '../../../nemesis/faults/fault-kinds.ts';

/**
 * Which real targets support each kind of fault. A new kind needs a row here; if the row claims
 * support, the compiler also asks for the implementation.
 */

/** `true`, or the reason why the fault is not supported. */
type Support = true | string;

interface FaultSupport {
  /** On server processes that Wavetank starts. */
  readonly process: Support;
  /** On existing servers, by the user's commands. */
  readonly command: Support;
  readonly chaosMesh: Support;
  /** Through PD's HTTP API, on any target that has one. */
  readonly pd?: true;
  /** Mild parameters, with which `wavetank preflight` tries the fault. */
  readonly sample: PlannedFault['parameters'];
}

export const SHARED_CLOCK = 'the processes of one machine share its clock';
const NO_PACKETS =
  'it acts on single packets, and Wavetank sees only TCP streams: use delay or reset';
const NO_DISK = 'Wavetank does not control their disks';
const NO_SIGTERM = 'Wavetank stops no pod gracefully: use kill, or --target=local';
const VIA_PD = 'only PD can do this: use pd-ctl';
const BY_PD = { process: VIA_PD, command: VIA_PD, chaosMesh: VIA_PD, pd: true } as const;
/** The run carries it out through SQL, on any TiDB. */
const BY_CLIENT = 'it needs TiDB, and a case that is running';
const FIXED_SERVERS = 'the file has a fixed list of servers';
const IN_SIMULATION = 'only a simulated application has instances';
const ON_INSTANCE = {
  process: IN_SIMULATION,
  command: IN_SIMULATION,
  chaosMesh: IN_SIMULATION,
  sample: {},
} as const;
const NO_POINTS =
  'fault points exist only in the simulated cluster and on --target=local: remove them from --nemesis or the plan';
const SOME_PACKETS = { percent: 10, correlation: 0 };

export const FAULT_SUPPORT = {
  kill: { process: true, command: true, chaosMesh: true, sample: {} },
  power_cut: {
    process: 'writes that reached the kernel survive every signal: use kill',
    command: true,
    chaosMesh: 'it cannot drop writes that reached the kernel: use kill',
    sample: {},
  },
  stop: { process: true, command: true, chaosMesh: NO_SIGTERM, sample: {} },
  restart: {
    process: true,
    command: 'Wavetank restarts only servers that it has started: use stop, or --target=local',
    chaosMesh: NO_SIGTERM,
    sample: {},
  },
  pause: {
    process: true,
    command: true,
    chaosMesh: 'it cannot suspend a process: use kill',
    sample: {},
  },
  partition: { process: true, command: true, chaosMesh: true, sample: { direction: 'both' } },
  bridge: {
    process: true,
    command: true,
    chaosMesh: 'it has no bridge partition: use two partitions',
    sample: { side: '' },
  },
  clog: {
    process: true,
    command: true,
    chaosMesh: 'it cannot hold packets: use loss or delay',
    sample: {},
  },
  loss: { process: NO_PACKETS, command: true, chaosMesh: true, sample: SOME_PACKETS },
  corrupt: { process: NO_PACKETS, command: true, chaosMesh: true, sample: SOME_PACKETS },
  duplicate: { process: NO_PACKETS, command: true, chaosMesh: true, sample: SOME_PACKETS },
  reorder: {
    process: NO_PACKETS,
    command: true,
    chaosMesh: 'it reorders only delayed packets: use delay',
    sample: SOME_PACKETS,
  },
  reset: {
    process: true,
    command: true,
    chaosMesh: 'it cannot reset single requests: use loss',
    sample: SOME_PACKETS,
  },
  delay: {
    process: true,
    command: true,
    chaosMesh: true,
    sample: { latencyUs: 100_000, jitterUs: 10_000, correlation: 0 },
  },
  skew: { process: true, command: true, chaosMesh: true, sample: { offsetUs: 100_000 } },
  strobe: {
    process: true,
    command: true,
    chaosMesh: 'it shifts a clock only once: use skew',
    sample: { offsetUs: 100_000, periodUs: 1_000_000 },
  },
  slow_disk: {
    process: NO_DISK,
    command: true,
    chaosMesh: 'Wavetank uses its disk faults only for stalls: use stall_disk',
    sample: { factor: 2 },
  },
  stall_disk: { process: NO_DISK, command: true, chaosMesh: true, sample: {} },
  scheduler: { ...BY_PD, sample: { scheduler: 'shuffle-leader-scheduler' } },
  region_operation: { ...BY_PD, sample: { operation: 'transfer-leader', pick: 0 } },
  scale_out: {
    process: true,
    command: FIXED_SERVERS,
    chaosMesh: 'only TiDB Operator can do this: change the replicas of the cluster',
    sample: { count: 1 },
  },
  schema_change: {
    process: BY_CLIENT,
    command: BY_CLIENT,
    chaosMesh: BY_CLIENT,
    sample: { change: 'add-index' },
  },
  point: { process: true, command: NO_POINTS, chaosMesh: NO_POINTS, sample: { percent: 10 } },
  cut: ON_INSTANCE,
  black_hole: ON_INSTANCE,
  deadlock: ON_INSTANCE,
  quota_cancel: ON_INSTANCE,
} as const satisfies Readonly<Record<FaultName, FaultSupport>>;

type Mechanism = 'process' | 'command' | 'chaosMesh' | 'pd';

/** The kinds of fault that a mechanism supports. */
export type SupportedBy<M extends Mechanism> = {
  [Name in FaultName]: (typeof FAULT_SUPPORT)[Name] extends Record<M, true> ? Name : never;
}[FaultName];

export function isSupportedBy<M extends Mechanism>(
  mechanism: M,
  fault: FaultName,
): fault is SupportedBy<M> {
  const support: FaultSupport = FAULT_SUPPORT[fault];
  return support[mechanism] === true;
}

export function faultsSupportedBy<M extends Mechanism>(mechanism: M): SupportedBy<M>[] {
  const names = Object.keys(FAULT_SUPPORT) as FaultName[];
  return names.filter((name) => isSupportedBy(mechanism, name));
}

const NO_TRIGGERS = 'real servers do not report events: remove "after" from the plan';

/** Why real servers without failpoints do not support a fault, if that is so. */
export function simulatedOnly({ after, fault }: PlannedFault): string | undefined {
  if (after !== undefined) return NO_TRIGGERS;
  return fault === 'point' ? NO_POINTS : undefined;
}

const SAMPLE_US = 1_000_000;

/** A short, mild fault of the given kind. */
export function sampleFault(fault: FaultName, target: string): PlannedFault {
  const parameters = FAULT_SUPPORT[fault].sample;
  return { nemesis: 'preflight', fault, target, parameters, atUs: 0, untilUs: SAMPLE_US };
}
