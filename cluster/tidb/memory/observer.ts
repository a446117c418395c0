import type { ActionName, Untried } from './actions/action.ts';
import type { Tracker } from './tracker.ts';

export interface DuringStatement {
  readonly atUs: number;
  readonly node: string;
  readonly connection: number;
  /** When its statement began: names the statement among those of its connection. */
  readonly beganUs: number;
}

export interface ActionEvent extends DuringStatement {
  readonly action: ActionName;
  /** Bytes of the tracker whose limit was exceeded, and that limit. */
  readonly consumed: number;
  readonly quota: number;
  /** Tokens of a rate limit that are left, before this one is destroyed. */
  readonly tokensLeft: number | undefined;
  /** All readers of the statement had come to their end. */
  readonly isIdle: boolean;
  /** It acted because the server's limit had picked the session, not because of the quota. */
  readonly forServer: boolean;
  /** Of a cancel: gentler actions of the same statement that could still have done something. */
  readonly untried: readonly Untried[];
  /** Of a cancel: bytes held before the charge that exceeded the quota, and that charge. */
  readonly crossedFrom: number | undefined;
  readonly crossedBy: number | undefined;
}

/** A worker of a statement ended by a quota's panic, which was recovered. */
export interface PanicEvent extends DuringStatement {
  /** Message of its log line, which names the kind of worker. */
  readonly message: string;
  readonly errorCode: number;
  readonly errorText: string;
}

/** The server's limit has picked a session to be ended. */
export interface PickEvent extends DuringStatement {
  /** Bytes that the node held, and its limit. */
  readonly heap: number;
  readonly limit: number;
  /** Bytes that a session must hold to be picked. */
  readonly least: number;
  /** Bytes that the session held. */
  readonly consumed: number;
  /** Most that it has held since it was the largest. */
  readonly peak: number;
  /** It runs a statement that the limit must spare. */
  readonly exempt: boolean;
  /** Bytes of the largest of those that have grown since then and could have been picked; or 0. */
  readonly rival: number;
}

/** A node held more than its limit, sessions grew, and no session was being ended for it. */
export interface UnattendedEvent {
  readonly node: string;
  readonly fromUs: number;
  readonly untilUs: number;
  readonly limit: number;
  /** Most that the node held meanwhile. */
  readonly heap: number;
}

/** Bounds of the bytes that may still arrive at a statement before it can be stopped. */
export interface InFlight {
  /** Most answers of stores that were awaited when its quota was exceeded. */
  readonly answers: number;
  readonly largestAnswer: number;
  /** Operators that charge, and their workers. */
  readonly operators: number;
  readonly workers: number;
  /** Most bytes that were charged at once. */
  readonly largestCharge: number;
}

/** Leftovers of a statement that has ended; all 0. */
export interface Remains {
  /** Requests to stores that are still under way. */
  readonly requests: number;
  /** Files on the node that hold rows though no rows are charged to the disk. */
  readonly files: number;
  /** Tokens that readers have neither given back nor destroyed, though they had read all. */
  readonly tokens: number;
  /** Bytes by which its operators had held more or less than they charged. */
  readonly uncharged: number;
  /** Rows that it wrote to disk though its memory was not short any more. */
  readonly unasked: number;
}

/** A tracker and those below it at one moment. */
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
  /** Bytes that the write buffer already held when it began. */
  readonly heldBefore: number;
  readonly maxDisk: number;
  /** 0 or less is none. */
  readonly quota: number;
  /** How often an action acted on its behalf. */
  readonly actions: number;
  /** The server's limit has picked it. */
  readonly picked: boolean;
  /** It has grown since. */
  readonly grewPicked: boolean;
  /** Code of the error that it ended with; undefined if it did not end with one. */
  readonly errorCode: number | undefined;
  /** Text of that error, or of any other failure that ended it. */
  readonly errorText: string | undefined;
  /** Whether a transaction was open before it and after it. */
  readonly inTransaction: { readonly before: boolean; readonly after: boolean };
  readonly inFlight: InFlight;
  /** Writes to its files after one of them had come to the node's quota for such files. */
  readonly lateWrites: number;
  readonly left: Remains;
  /** How often it was over its quota, and none of its actions did anything. */
  readonly neglects: number;
  /** Bytes of each tracker at the peak; only of statements that came near their quota. */
  readonly peak: TrackerSnapshot | undefined;
  /** Names of the operators by their number, which labels their trackers; only beside a peak. */
  readonly operators: readonly (readonly [id: number, name: string])[];
}

/** A statement's trackers hold something though the statement has ended. */
export interface MemoryLeak
  extends Pick<StatementEvent, 'node' | 'connection' | 'sql' | 'beganUs' | 'quota' | 'operators'> {
  readonly atUs: number;
  readonly memory: Tracker;
  readonly disk: Tracker;
}

/** Most bytes that one node's sessions held in a stretch of {@link LEVEL_US}. */
export interface MemoryLevel {
  readonly node: string;
  /** When the stretch began, virtual µs. */
  readonly fromUs: number;
  consumed: number;
}

/** Receives the events of the memory of TiDB nodes. */
export interface MemoryObserver {
  acted(event: ActionEvent): void;
  panicked(event: PanicEvent): void;
  picked(event: PickEvent): void;
  unattended(event: UnattendedEvent): void;
  ended(event: StatementEvent): void;
  /** Must never happen. */
  leaked(leak: MemoryLeak): void;
  /**
   * A stretch of time begins in which a node's sessions grow; its figure rises until it is over.
   */
  level(level: MemoryLevel): void;
}

/** Levels are told for stretches of this length, µs; those without any growth are left out. */
export const LEVEL_US = 10_000_000;

/** Copies the present values of a tracker and of those below it. */
export function snapshotOf({ label, consumed, maxConsumed, children }: Tracker): TrackerSnapshot {
  return { label, consumed, maxConsumed, children: children.map(snapshotOf) };
}
