import type { Disruption } from '../../cluster/shared/failed-request.ts';
import type { AppliedFault, PlannedFault } from '../../nemesis/faults/fault.ts';
import type { Target, TargetKind } from '../../nemesis/faults/targets.ts';
import type { Symptom } from '../errors/symptoms.ts';
import {
  AFTERMATH_US,
  explainedBy,
  FAULTS_WITH_EFFECT,
  type FaultPlace,
  KILLS,
  LONGEST_RECOVERY_US,
  stopsServer,
} from './fault-table.ts';

interface ActiveFault extends Pick<PlannedFault, 'fault' | 'parameters'> {
  readonly targets: readonly { readonly kind: TargetKind; readonly name?: string }[];
}

/** A symptom, and the fault that explains it. */
export interface Excuse {
  readonly symptom: Symptom;
  /** Its kind and its target: `kill tikv-1`. */
  readonly fault: string;
}

export interface FaultedCluster {
  nowUs(): number;
  nodes(): readonly Target[];
  /** Replicas of each region; absent if that is not known. */
  readonly replicas?: number | undefined;
}

/** What a target guarantees about its errors. Real servers guarantee nothing. */
export interface ErrorGuarantees {
  /** It reports each failed request itself, together with its true cause. */
  readonly knowsCauses?: boolean;
  /** A quorum can carry the whole load. A real cluster may have too few servers left for that. */
  readonly quorumSuffices?: boolean;
  /**
   * An outage spares the links between a TiDB and its clients. A user's command or Chaos Mesh may
   * cut those too.
   */
  readonly sparesClientLinks?: boolean;
}

export interface FaultPeriod extends AppliedFault {
  /** A target without a name stands for any node of its kind. */
  readonly targets: readonly { readonly kind: TargetKind; readonly name?: string }[];
  readonly fromUs: number;
  /** When it ceased to act; infinite while it is active. */
  untilUs: number;
}

/** Applies the table to the faults of a run, as they begin and end. */
export class FaultPeriods {
  /** Since when the same servers have been down, and have left a quorum; otherwise undefined. */
  quorumSinceUs: number | undefined = undefined;
  private readonly active = new Set<FaultPeriod>();
  /** In the order of `untilUs`. */
  private readonly ended: FaultPeriod[] = [];
  /** The latest change that the cluster has to recover from. It may lie ahead. */
  changedUs = 0;

  constructor(
    private readonly cluster: FaultedCluster,
    private readonly guarantees: ErrorGuarantees = {},
  ) {}

  /** Returns the function to call when the fault has been healed. */
  begin(fault: AppliedFault): () => void {
    if (fault.fault === 'point' && fault.isMild) return () => {};
    const targets = targetsOf(fault, this.cluster.nodes());
    const period = {
      ...fault,
      targets,
      fromUs: this.cluster.nowUs(),
      untilUs: Number.POSITIVE_INFINITY,
    };
    if (this.symptomsOf(period, undefined).length === 0) return () => {};
    this.active.add(period);
    this.changed(this.cluster.nowUs());
    return () => this.end(period);
  }

  /** Whether a fault on a server, or on its links, is active. */
  get hasOutage(): boolean {
    return [...this.active].some(({ fault }) => stopsServer(fault));
  }

  get endedCount(): number {
    return this.ended.length;
  }

  /** The faults that are active, and can explain something. */
  get activeFaults(): string[] {
    return [...this.active].map(nameOf);
  }

  /** The faults that are active, or have acted since that time. */
  since(timeUs: number): FaultPeriod[] {
    const first = this.ended.findLastIndex(({ untilUs }) => untilUs < timeUs) + 1;
    return [...this.active, ...this.ended.slice(first)];
  }

  /** The latest fault that has had this effect on one of these targets, unless it is long over. */
  faultBehind({ effect, targets, atUs }: Disruption): string | undefined {
    const isBehind = (period: FaultPeriod): boolean =>
      period.fromUs <= atUs &&
      FAULTS_WITH_EFFECT[effect].includes(period.fault) &&
      targets.some((target) =>
        effect === 'point' ? period.hit === target : hasHit(period, target),
      );
    const active = [...this.active].filter(isBehind);
    const period =
      active.find(({ fault }) => stopsServer(fault)) ?? active[0] ?? this.ended.findLast(isBehind);
    if (period === undefined) return undefined;
    return this.calmUsBetween(period.untilUs, atUs) > LONGEST_RECOVERY_US
      ? undefined
      : nameOf(period);
  }

  /** The time in which the cluster could recover. A fault on any other server may hold that up. */
  private calmUsBetween(fromUs: number, untilUs: number): number {
    if (fromUs >= untilUs) return 0;
    const obstacles = this.since(fromUs)
      .filter((each) => each.fromUs < untilUs && FAULTS_WITH_EFFECT.recovery.includes(each.fault))
      .sort((a, b) => a.fromUs - b.fromUs);
    let calmUs = 0;
    let calmSinceUs = fromUs;
    for (const obstacle of obstacles) {
      calmUs += Math.max(0, obstacle.fromUs - calmSinceUs);
      calmSinceUs = Math.max(calmSinceUs, obstacle.untilUs);
    }
    return calmUs + Math.max(0, untilUs - calmSinceUs);
  }

  /**
   * The fault that explains a symptom which a client has seen between that time and now.
   *
   * @param node the client's server; undefined: it may be any
   */
  excuseFor(symptom: Symptom, node: string | undefined, fromUs: number): Excuse | undefined {
    const sinceUs = fromUs - AFTERMATH_US[symptom];
    const hasRecovered =
      this.guarantees.quorumSuffices && (this.quorumSinceUs ?? Infinity) < sinceUs;
    if (hasRecovered) return undefined;
    // Of several, one that was active and that stops a server is the likeliest cause.
    const rankOf = ({ fault, untilUs }: FaultPeriod): number =>
      (untilUs < fromUs ? 2 : 0) + (stopsServer(fault) ? 0 : 1);
    const [period] = this.since(sinceUs)
      .filter((each) => this.symptomsOf(each, node).includes(symptom))
      .sort((a, b) => rankOf(a) - rankOf(b));
    return period && { symptom, fault: nameOf(period) };
  }

  private symptomsOf({ fault, targets }: FaultPeriod, node: string | undefined): Symptom[] {
    return targets.flatMap(({ kind, name }) => {
      const isOwn = name === undefined || node === undefined || name === node;
      const symptoms = placesOf(kind, isOwn).flatMap((place) => explainedBy(fault, place));
      const isCutOff =
        !this.guarantees.sparesClientLinks && stopsServer(fault) && kind === 'tidb' && isOwn;
      return isCutOff ? [...symptoms, 'lost connection'] : symptoms;
    });
  }

  /** Timestamps stay ahead for as long as the clock was, and a delayed message is still to come. */
  private end(period: FaultPeriod): void {
    const { offsetUs, latencyUs, delayUs } = period.parameters;
    period.untilUs = this.cluster.nowUs() + Math.abs(Number(offsetUs ?? latencyUs ?? delayUs ?? 0));
    this.active.delete(period);
    const before = this.ended.findLastIndex(({ untilUs }) => untilUs <= period.untilUs);
    this.ended.splice(before + 1, 0, period);
    this.changed(period.untilUs);
  }

  private changed(atUs: number): void {
    this.changedUs = Math.max(this.changedUs, atUs);
    this.quorumSinceUs = leavesQuorum([...this.active], this.cluster) ? this.changedUs : undefined;
  }
}

function hasHit({ targets }: FaultPeriod, node: string): boolean {
  return targets.some(({ kind, name }) =>
    name === undefined ? node.startsWith(kind) : name === node,
  );
}

function nameOf({ fault, hit, parameters: { operation = hit } }: AppliedFault): string {
  return `${fault} ${operation}`;
}

/** A server of another database has every role, and drops its clients when it loses its quorum. */
function placesOf(kind: TargetKind, isOwn: boolean): readonly FaultPlace[] {
  if (kind === 'tikv') return ['TiKV'];
  if (kind === 'pd') return ['PD'];
  if (kind === 'server') return ['own TiDB', 'any TiDB', 'TiKV', 'PD'];
  return isOwn ? ['own TiDB', 'any TiDB'] : ['any TiDB'];
}

function targetsOf(applied: AppliedFault, nodes: readonly Target[]): FaultPeriod['targets'] {
  const { fault, hit } = applied;
  if (fault === 'scheduler' || fault === 'region_operation') return [{ kind: 'tikv' }];
  if (fault === 'scale_out') return [{ kind: hit as TargetKind }];
  if (fault === 'point') return [{ kind: /^pd\.|no-retry/.test(hit) ? 'pd' : 'tikv' }];
  if (fault === 'bridge') return nodes.filter(({ name }) => name !== hit);
  return hit
    .split(',')
    .map((name) => nodes.find((node) => node.name === name) ?? { kind: 'server' });
}

/** Whether the faults only take out a minority of each region's replicas, and of PD's members. */
function leavesQuorum(
  faults: readonly ActiveFault[],
  cluster: { nodes(): readonly Target[]; readonly replicas?: number | undefined },
): boolean {
  const { replicas } = cluster;
  if (replicas === undefined || faults.length === 0 || !faults.every(isolates)) return false;
  const targets = faults.flatMap((fault) => fault.targets);
  const down = (wanted: TargetKind): number =>
    new Set(targets.filter(({ kind }) => kind === wanted).map(({ name }) => name)).size;
  const members = cluster.nodes().filter(({ kind }) => kind === 'pd').length;
  const isMinority = (count: number, of: number): boolean => count === 0 || 2 * count < of;
  return (
    down('tidb') + down('server') === 0 &&
    isMinority(down('tikv'), replicas) &&
    isMinority(down('pd'), members)
  );
}

/** A node that is only slow, or that some still reach, can stay the leader and block the others. */
function isolates({ fault, parameters: { direction = 'both', from } }: ActiveFault): boolean {
  if (fault === 'partition') return direction === 'both' && from === undefined;
  return [...KILLS, 'pause', 'clog'].includes(fault);
}
