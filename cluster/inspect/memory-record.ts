import type {
  ActionEvent,
  AuditResults,
  MemoryLeak,
  MemoryLevel,
  MemoryObserver,
  PanicEvent,
  PickEvent,
  StatementEvent,
  TrackerSnapshot,
  UnattendedEvent,
} from '../tidb/index.ts';
import { MemoryAuditLog, snapshotOf } from '../tidb/language.ts';

/** SQL memory usage since the cluster was created. */
export interface MemoryUsage {
  /** The most common quota, bytes; 0 if there was none. */
  readonly quota: number;
  /** The peak of any single statement, bytes. */
  readonly peakTracked: number;
  /** How often each OOM action was triggered. */
  readonly counts: Readonly<Record<string, number>>;
  /** Actions in order of time, the first {@link EVENTS_KEPT} of them. */
  readonly actions: readonly ActionEvent[];
  /**
   * The first statements that exceeded their quota, triggered an action, were killed by the server
   * memory limit, or leaked.
   */
  readonly statements: readonly StatementEvent[];
  /** The first workers that panicked. */
  readonly panics: readonly PanicEvent[];
  /** The first sessions that the server memory limit killed. */
  readonly picks: readonly PickEvent[];
  /** The first times that a node stayed above its limit without a kill. */
  readonly neglects: readonly UnattendedEvent[];
  /** Finished statements that leaked. */
  readonly leaks: readonly LeakEvent[];
  /** Number of finished statements that tracked memory. */
  readonly measured: number;
  /** The statement with the highest peak relative to its quota, preferring those that failed. */
  readonly worst: StatementEvent | undefined;
  readonly levels: readonly MemoryLevel[];
  readonly audit: AuditResults;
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

/** Keeps a run that constantly exceeds its quota from exhausting the harness's memory. */
const EVENTS_KEPT = 100_000;

/** Records the reports of TiDB nodes on their memory. */
export class MemoryRecord implements MemoryObserver, MemoryUsage {
  peakTracked = 0;
  worst: StatementEvent | undefined = undefined;
  readonly actions: ActionEvent[] = [];
  readonly statements: StatementEvent[] = [];
  readonly panics: PanicEvent[] = [];
  readonly picks: PickEvent[] = [];
  readonly neglects: UnattendedEvent[] = [];
  readonly leaks: LeakEvent[] = [];
  measured = 0;
  readonly levels: MemoryLevel[] = [];
  readonly audit = new MemoryAuditLog();
  private readonly byName = new Map<string, number>();
  /** How many statements had which quota. */
  private readonly quotas = new Map<number, number>();

  /** @param onLeak ends the run */
  constructor(private readonly onLeak: (leak: MemoryLeak) => void) {}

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

  acted(event: ActionEvent): void {
    this.count(event.action);
    if (this.actions.length < EVENTS_KEPT) this.actions.push(event);
  }

  panicked(event: PanicEvent): void {
    if (this.panics.length < EVENTS_KEPT) this.panics.push(event);
  }

  picked(event: PickEvent): void {
    this.count(SERVER_KILL);
    if (this.picks.length < EVENTS_KEPT) this.picks.push(event);
  }

  unattended(event: UnattendedEvent): void {
    if (this.neglects.length < EVENTS_KEPT) this.neglects.push(event);
  }

  ended(event: StatementEvent): void {
    this.measured++;
    if (event.quota > 0) this.quotas.set(event.quota, (this.quotas.get(event.quota) ?? 0) + 1);
    this.peakTracked = Math.max(this.peakTracked, event.maxConsumed);
    if (this.worst === undefined || severity(event) > severity(this.worst)) this.worst = event;
    const { lateWrites, left, picked } = event;
    const over = event.quota > 0 && event.maxConsumed >= event.quota;
    const isLeft = Object.values(left).some((amount) => amount > 0);
    const isNotable = over || event.actions > 0 || picked || lateWrites > 0 || isLeft;
    if (isNotable && this.statements.length < EVENTS_KEPT) this.statements.push(event);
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

/** A statement that failed despite an action ranks above any that succeeded. */
function severity({ maxConsumed, quota, actions, errorText }: StatementEvent): number {
  const part = quota > 0 ? maxConsumed / quota : 0;
  return actions > 0 && errorText !== undefined ? FAILED + part : part;
}

/** No statement holds this many times its quota. */
const FAILED = 1_000_000;
