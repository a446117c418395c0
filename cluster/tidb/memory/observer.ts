import type { ActionDetails, ActionName, SpillingOperator, Untried } from './actions/action.ts';
import type { StatementWatcher } from './audit/statement-watch.ts';
import type { Tracker } from './tracker.ts';

export interface DuringStatement {
  readonly atUs: number;
  readonly node: string;
  readonly connection: number;
  /** Start time of the statement, which identifies it within its connection. */
  readonly beganUs: number;
}

export interface ActionEvent extends DuringStatement, ActionDetails {
  readonly action: ActionName;
  /** Its statement, which has no other event if its node is killed. */
  readonly sql?: string;
  /** Consumption of the tracker that exceeded its limit; `quota` is that limit. */
  readonly consumed: number;
  readonly quota: number;
  /** All readers of the statement had finished. */
  readonly isIdle: boolean;
  /** Triggered by the server memory limit, not by the quota. */
  readonly forServer: boolean;
  /** Its allocation was already waiting for the action mutex when the statement was cancelled. */
  readonly wasQueued?: boolean;
  /** For a cancel: the statement's other actions that could still have freed memory. */
  readonly untried: readonly Untried[];
  /** For a cancel: consumption before the allocation that crossed the quota. */
  readonly crossedFrom: number | undefined;
  /** For a cancel: the largest allocation since then, that one included. */
  readonly crossedBy: number | undefined;
}

/** A quota panic was recovered in one of a statement's workers. */
export interface PanicEvent extends DuringStatement {
  /** The log message, which identifies the kind of worker. */
  readonly message: string;
  readonly errorCode: number;
  readonly errorText: string;
}

/** The server memory limit has chosen a session to kill. */
export interface PickEvent extends DuringStatement {
  /** The node's heap usage, bytes. */
  readonly heap: number;
  readonly limit: number;
  /** Minimum consumption for a session to be killed. */
  readonly least: number;
  /** Bytes that the session held. */
  readonly consumed: number;
  /** Its peak consumption since it became the top consumer. */
  readonly peak: number;
  /** The peak of its statement so far, which may have spilled since. */
  readonly statementPeak: number;
  /** The most that another eligible session has been seen to grow to since then, and holds. */
  readonly rival: number;
}

/** A node was over its limit and sessions kept growing, but none was being killed. */
export interface UnattendedEvent {
  readonly node: string;
  readonly fromUs: number;
  readonly untilUs: number;
  readonly limit: number;
  /** Peak heap usage in that period. */
  readonly heap: number;
}

/** Bounds on the memory that a victim of the server memory limit can still consume. */
export interface InFlight {
  /** Maximum number of store responses outstanding when the quota was exceeded. */
  readonly answers: number;
  readonly largestAnswer: number;
  /** Number of operators that track memory. */
  readonly operators: number;
  /** Number of tasks that allocated after the kill. */
  readonly workers: number;
  /** The largest single allocation, bytes. */
  readonly largestCharge: number;
}

/** Resources that a finished statement has leaked or miscounted. All must be 0. */
export interface Remains {
  /** Store requests still in flight. */
  readonly requests: number;
  /** Temporary files that were not removed. */
  readonly files: number;
  /** Tokens that exhausted readers neither returned nor destroyed. */
  readonly tokens: number;
  /** Rows spilled when no action had requested a spill. */
  readonly unasked: number;
}

/** A snapshot of a tracker and its descendants. */
export interface TrackerSnapshot {
  readonly label: number;
  readonly consumed: number;
  readonly maxConsumed: number;
  readonly children: readonly TrackerSnapshot[];
}

/** A statement that held memory has ended. */
export interface StatementEvent extends Omit<DuringStatement, 'atUs'> {
  readonly sql: string;
  readonly endedUs: number;
  /** Peak bytes that counted against its quota, including the transaction's write buffer. */
  readonly maxConsumed: number;
  /** When an allocation first took it to its quota. */
  readonly exceededUs?: number | undefined;
  readonly maxDisk: number;
  /** The operators that have carried out a deferred spill. */
  readonly deferredSpills?: ReadonlySet<SpillingOperator> | undefined;
  /** 0 or less means no quota. */
  readonly quota: number;
  /** Number of times that one of its actions ran. */
  readonly actions: number;
  /** The server memory limit chose it as the victim. */
  readonly picked: boolean;
  /** It consumed more memory after being chosen. */
  readonly grewPicked: boolean;
  /** A cancelled worker belonged to a scan that the statement stopped reading, as LIMIT does. */
  readonly isCancellationUnread?: boolean;
  /** The error code of its first signal, if it has received a KILL or reached its time limit. */
  readonly killCode?: number | undefined;
  /** Its SQL error code, if it failed with one. */
  readonly errorCode: number | undefined;
  /** The message of that error, or of any other failure. */
  readonly errorText: string | undefined;
  /** Whether a transaction was open before it and after it. */
  readonly inTransaction: { readonly before: boolean; readonly after: boolean };
  readonly inFlight: InFlight;
  /** Spill writes that it issued after already hitting `tmp-storage-quota`. */
  readonly lateWrites: number;
  readonly left: Remains;
  /** How often the quota was exceeded and no action responded. */
  readonly neglects: number;
  /** The tracker tree at the peak; only for statements that came near their quota. */
  readonly peak: TrackerSnapshot | undefined;
  /** Operator names by plan id, which is their trackers' label; empty without `peak`. */
  readonly operators: readonly (readonly [id: number, name: string])[];
}

/** A statement has ended, but its trackers are not at 0. */
export interface MemoryLeak
  extends Pick<StatementEvent, 'node' | 'connection' | 'sql' | 'beganUs' | 'quota' | 'operators'> {
  readonly atUs: number;
  readonly memory: Tracker;
  readonly disk: Tracker;
}

/** Peak consumption of one node's sessions in an interval of {@link LEVEL_US}. */
export interface MemoryLevel {
  readonly node: string;
  /** Start of the interval, virtual µs. */
  readonly fromUs: number;
  consumed: number;
}

/** Receives the memory events of TiDB nodes. */
export interface MemoryObserver {
  /** Audits the statements and keeps the results. Without it, none is audited. */
  readonly audit?: StatementWatcher;
  acted(event: ActionEvent): void;
  panicked(event: PanicEvent): void;
  picked(event: PickEvent): void;
  unattended(event: UnattendedEvent): void;
  ended(event: StatementEvent): void;
  /** Must never happen. */
  leaked(leak: MemoryLeak): void;
  /** Called at the first growth in an interval. `level` is updated in place until it ends. */
  level(level: MemoryLevel): void;
}

/** Length of a memory level's interval, µs. Intervals without growth are not reported. */
export const LEVEL_US = 10_000_000;

/** Copies the current values of a tracker and its descendants. */
export function snapshotOf({ label, consumed, maxConsumed, children }: Tracker): TrackerSnapshot {
  return { label, consumed, maxConsumed, children: children.map(snapshotOf) };
}
