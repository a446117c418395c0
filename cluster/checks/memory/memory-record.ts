import type { Collector } from '../../../rules/collector.ts';
import { type MemoryEvents, MemorySamples } from '../../inspect/memory-samples.ts';
import type {
  ActionEvent,
  MemoryLeak,
  MemoryLevel,
  MemoryObserver,
  PanicEvent,
  PickEvent,
  StatementEvent,
  TrackerSnapshot,
  UnattendedEvent,
} from '../../tidb/index.ts';
import { snapshotOf } from '../../tidb/language.ts';
import type { MemoryAuditLog } from './memory-audit-log.ts';
import { MemoryAuditor } from './memory-auditor.ts';
import { type NodeEvent, NodeEvents } from './node-events.ts';

/** SQL memory usage since the cluster was created. Its lists of events are samples. */
export interface MemoryUsage extends MemoryEvents {
  /** The most common quota, bytes; 0 if there was none. */
  readonly quota: number;
  /** The peak of any single statement, bytes. */
  readonly peakTracked: number;
  /** How often each OOM action was triggered. */
  readonly counts: Readonly<Record<string, number>>;
  /** Finished statements that leaked. */
  readonly leaks: readonly LeakEvent[];
  /** Number of finished statements that tracked memory. */
  readonly measured: number;
  /** The statement with the highest ratio of its peak to its quota; a followed one if any ran. */
  readonly worst: StatementEvent | undefined;
  readonly levels: readonly MemoryLevel[];
  readonly audit: MemoryAuditLog;
  /** From now on every event is also appended to these lists, which their owner empties. */
  copyEventsTo(events: MemoryEvents): void;
  /** From now on each execution of this statement is copied, even far below its quota. */
  follow(sql: string): void;
  /** From now on the listener learns what each node does about its total memory. */
  watchNodes(listener: (event: NodeEvent) => void): void;
  /** Keeps the latest statements in the sample, because a violation may be about one of them. */
  pinLatest(): void;
}

/** Bytes that a statement had in memory and on disk after it had ended. */
export interface LeakEvent extends Omit<MemoryLeak, 'memory' | 'disk'> {
  readonly memory: number;
  readonly disk: number;
  /** The trackers that hold the bytes in memory. */
  readonly held: TrackerSnapshot;
}

/** The name under which a kill by the server memory limit is counted; it is not an OOM action. */
export const SERVER_KILL = 'server-kill';

/** Records the reports of TiDB nodes on their memory. */
export class MemoryRecord extends MemorySamples implements MemoryObserver, MemoryUsage {
  peakTracked = 0;
  worst: StatementEvent | undefined = undefined;
  readonly leaks: LeakEvent[] = [];
  measured = 0;
  readonly levels: MemoryLevel[] = [];
  readonly audit: MemoryAuditor;
  nodes: NodeEvents | undefined = undefined;
  private copy: MemoryEvents | undefined = undefined;
  private followed: string | undefined = undefined;
  private readonly byName = new Map<string, number>();
  /** How many statements had which quota. */
  private readonly quotas = new Map<number, number>();

  /** @param onLeak ends the run */
  constructor(
    private readonly onLeak: (leak: MemoryLeak) => void,
    collector?: Collector,
  ) {
    super();
    this.audit = new MemoryAuditor(collector);
  }

  get quota(): number {
    let most = 0;
    let found = 0;
    for (const [quota, statements] of this.quotas) {
      if (statements > most || (statements === most && quota > found)) {
        most = statements;
        found = quota;
      }
    }
    return found;
  }

  get counts(): Readonly<Record<string, number>> {
    const sorted = [...this.byName].sort(([a], [b]) => (a < b ? -1 : 1));
    return Object.fromEntries(sorted);
  }

  copyEventsTo(events: MemoryEvents): void {
    this.copy = events;
  }

  watchNodes(listener: (event: NodeEvent) => void): void {
    this.nodes = new NodeEvents(listener);
  }

  follow(sql: string): void {
    this.followed = sql;
  }

  acted(event: ActionEvent): void {
    this.count(event.action);
    this.actions.push(event);
    this.copy?.actions.push(event);
  }

  panicked(event: PanicEvent): void {
    this.panics.push(event);
    this.copy?.panics.push(event);
  }

  picked(event: PickEvent): void {
    this.count(SERVER_KILL);
    this.picks.push(event);
    this.copy?.picks.push(event);
  }

  unattended(event: UnattendedEvent): void {
    this.neglects.push(event);
    this.copy?.neglects.push(event);
  }

  ended(event: StatementEvent): void {
    this.measured++;
    this.audit.collector.examined['memory.baseline']++;
    if (event.quota > 0) this.quotas.set(event.quota, (this.quotas.get(event.quota) ?? 0) + 1);
    this.peakTracked = Math.max(this.peakTracked, event.maxConsumed);
    if (this.worst === undefined || this.outranks(event, this.worst)) this.worst = event;
    const { lateWrites, left, picked } = event;
    const over = event.quota > 0 && event.maxConsumed >= event.quota;
    const isLeft = Object.values(left).some((amount) => amount > 0);
    const isNotable = over || event.actions > 0 || picked || lateWrites > 0 || isLeft;
    if (isNotable || event.maxDisk > 0) this.add(event, this.worst);
    if (isNotable || event.sql === this.followed) this.copy?.statements.push(event);
  }

  private outranks(event: StatementEvent, worst: StatementEvent): boolean {
    const isFollowed = event.sql === this.followed;
    if (isFollowed !== (worst.sql === this.followed)) return isFollowed;
    return shareOfQuota(event) > shareOfQuota(worst);
  }

  private count(name: string): void {
    this.byName.set(name, (this.byName.get(name) ?? 0) + 1);
  }

  leaked(leak: MemoryLeak): void {
    const { memory, disk, ...statement } = leak;
    const bytes = { memory: memory.consumed, disk: disk.consumed };
    this.leaks.push({ ...statement, ...bytes, held: snapshotOf(memory) });
    this.onLeak(leak);
  }

  level(level: MemoryLevel): void {
    this.levels.push(level);
  }
}

function shareOfQuota({ maxConsumed, quota }: StatementEvent): number {
  return quota > 0 ? maxConsumed / quota : 0;
}
