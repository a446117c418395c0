import { ER } from '../../base/error-codes.ts';
import type { InvolvedStatement } from '../../rules/evidence.ts';
import type { Excuse } from '../causes/fault-periods.ts';
import { type Symptom, symptomsOfError } from '../errors/symptoms.ts';
import { suspectsAmong } from './operators.ts';
import type { Scenario, SecondEvent } from './scenario.ts';

/**
 * How an execution ended. `timed out`: it reached its time limit, and is not known to have survived
 * KILL. `hung`: it was still in the process list long after KILL.
 */
export type ExecutionEnding =
  | 'completed'
  | 'spilled'
  | 'cancelled'
  | 'panicked'
  | 'failed'
  | 'disconnected'
  | 'timed out'
  | 'hung'
  | 'interrupted';

/**
 * A result compared with the first one. `reordered`: the same rows in another order, despite ORDER
 * BY. `approximate`: they differ only in floating-point columns, letter case or trailing spaces.
 */
export type Comparison = 'reference' | 'same' | 'reordered' | 'approximate' | 'different';

/** One execution of the query. */
export interface Execution {
  /** Its `tidb_mem_quota_query` in bytes; 0 if it had no quota. */
  readonly quotaBytes: number;
  /** The remedy that it ran with, such as `tidb_executor_concurrency=1`. */
  readonly remedy?: string;
  /** How it ended. */
  readonly ending: ExecutionEnding;
  /** Its wall time, including the wait after KILL. */
  readonly seconds: number;
  /** Its peak memory, if the statement summary reported it. */
  readonly memoryBytes?: number;
  /** Its peak usage of temporary storage, if the statement summary reported it. */
  readonly diskBytes?: number;
  /** The code and message of its error, or why it has no response. */
  readonly error?: string;
  /** Number of rows in its result. */
  readonly rows?: number;
  /** Its result, compared with the first one. */
  readonly result?: Comparison;
  /** The state of its session after an error. */
  readonly session?: 'usable' | 'transaction ended' | 'unusable' | 'closed';
  /** An excerpt of the first panic or runtime error that the server logged while it ran. */
  readonly loggedPanic?: string;
  /** Number of its temporary files that still existed after the sweep. */
  readonly leakedFiles?: number;
}

type Observation = Omit<Execution, 'seconds' | 'loggedPanic'>;

/** A panic in the server's log. */
export interface LoggedPanic {
  /** The message of the entry, which tells where the panic was recovered. */
  readonly message: string;
  /** Empty if it was not logged. */
  readonly value: string;
  readonly stack: string;
  readonly connection?: string;
  /** The source line of a panic in Rust, whose backtrace may have no symbols. */
  readonly location?: string;
}

/** The end of a real server's process that no fault has caused. */
export interface Crash extends LoggedPanic {
  readonly node: string;
  /** One sentence, with how it ended and what it logged. */
  readonly description: string;
  /** What it should have done, if not to keep running. */
  readonly expected?: string;
}

/** A log entry of the table in `alarms.ts`, or a report of Go's race detector. */
export interface LoggedAlarm {
  readonly name: string;
  readonly description: string;
  /** The report of a data race, with the stacks of both accesses. */
  readonly race?: string;
  /** Whether it is only the error of another entry, which a client may have received too. */
  readonly isRelayed?: boolean;
  /** Of error 8133: the table in which an index entry had no row, and the reader's stack. */
  readonly lookup?: { readonly table: string; readonly stack?: string };
}

/** The evidence from outside the connection. */
export interface Aftermath {
  readonly panics?: readonly LoggedPanic[];
  /** Its connection, if an entry of the log that has not been read yet may explain its ending. */
  readonly awaitsLogOf?: string;
  /** Its `message` is the exit status, if that is known. A `Crash` belongs to no statement. */
  readonly crash?: LoggedPanic | Crash;
  /** The operators that logged a spill, even one of no bytes. */
  readonly spilledBy?: readonly string[];
  /** The log shows that a memory limit has killed it, whatever error it has returned. */
  readonly wasKilledByLimit?: true;
  readonly leakedFiles?: number;
  /** The names of those files show that no row container has written them. */
  readonly leaksOnlyChunks?: true;
  /** The stacks of the goroutines that remain after its connection has closed. */
  readonly leakedGoroutines?: readonly string[];
  /** The same on the simulation, which has no stacks: a number of coprocessor workers. */
  readonly leakedWorkers?: number;
  /** The fault that killed its server while it still had files or goroutines. */
  readonly remainsLostTo?: string;
  /** Why the loss of its session may have nothing to do with the statement. */
  readonly sessionCaveat?: string;
}

/** Memory that stayed allocated across a garbage collection while a statement ran. */
export interface LiveMemory {
  readonly bytes: number;
  /** Where most of it was allocated. */
  readonly stack: string;
}

/** What the trackers of a real TiDB show of an execution. A figure is absent unless it was read. */
export interface Accounting {
  /** The change of its session's tracked memory, from before it until after its end. */
  readonly keptMemoryBytes?: number;
  /** The same for its session's temporary storage. */
  readonly keptDiskBytes?: number;
  /** The same for the temporary storage of the whole server, once its connection has closed. */
  readonly keptServerDiskBytes?: number;
  /** How a small statement ended afterwards, under the quota that it had fitted before. */
  readonly smallStatement?: 'completed' | 'cancelled';
  /** Of EXPLAIN ANALYZE: the operators that have held rows, and show no memory. */
  readonly untrackedOperators?: readonly string[];
  /** Of EXPLAIN ANALYZE: the peak memory of the operators, added up by their names. */
  readonly operatorBytes?: Readonly<Record<string, number>>;
}

/** What further experiments have shown about the cause of a wrong result. */
export interface Attribution {
  /** The operators at which the result went wrong. */
  readonly operators?: readonly string[];
  /** Whether one of them returned too few rows. */
  readonly losesRows?: boolean;
  /** The triggers without which the result was wrong too. */
  readonly ruledOut?: readonly string[];
}

/** What a server does at the quota. A throttled statement may exceed it while it has tokens. */
export type Enforcement = 'cancels' | 'throttles' | 'logs';

export function enforcementOf({
  cancels,
  throttles,
}: Readonly<Record<'cancels' | 'throttles', boolean>>): Enforcement {
  if (!cancels) return 'logs';
  return throttles ? 'throttles' : 'cancels';
}

/** What has happened to an execution, besides its violation. */
export type Circumstance =
  | 'memory limit'
  | 'possible spill'
  | 'partitioned join spill'
  | 'cancellation'
  | 'full storage'
  | 'lost lock';

/** An execution under pressure, with all that is known about it. */
export interface ExecutionRecord extends Observation, Aftermath {
  /** Empty for evidence that belongs to no known statement. */
  readonly sql: string;
  /** Present if its error tells of a cancellation, without the type that its server must give it. */
  readonly lacksType?: true;
  readonly alarm?: LoggedAlarm;
  /** Of error 8133: the final audit has found the indexes and replicas of its table consistent. */
  readonly isDataConsistent?: true;
  /** Of error 8133: a fault or a long wait may have cost its transaction a lock. */
  readonly mayHaveLostLock?: true;
  /** Of a leak that was decided later: those of the execution that left it. */
  readonly circumstances?: readonly Circumstance[];
  /** Of a statement of the workload: the schema changes that its transaction has met. */
  readonly schemaChanges?: readonly string[];
  readonly scenario?: Scenario;
  /** The output of EXPLAIN. */
  readonly plan?: string;
  /** The operators of that plan which hold memory. */
  readonly operators?: readonly string[];
  readonly referenceRows?: number;
  /** How its result differs, where more is known than the numbers of rows. */
  readonly difference?: string;
  /** Examples of its wrong rows, as a clause. */
  readonly differingValues?: string;
  readonly attribution?: Attribution;
  /** The second event that reached it while it ran. */
  readonly event?: SecondEvent;
  /** The rows of its transaction after an error, compared with those before the statement. */
  readonly contents?: 'unchanged' | 'changed';
  /** Of an unusable session: its next statement, and the error of that. */
  readonly nextFailure?: { readonly sql: string; readonly error: string };
  /** Of a hung statement: the stacks of its goroutines, that of the connection first. */
  readonly blocked?: readonly string[];
  /** Of a hung statement that is not blocked: the stack of the operator that keeps running. */
  readonly spinning?: string;
  /** Only on the simulation: the time since its last allocation minus the stores' queue time. */
  readonly idleSeconds?: number;
  /** Of a statement that timed out: the part of `seconds` that it took to stop after its KILL. */
  readonly secondsAfterKill?: number;
  /**
   * Only on the simulation: the most that other operators held above the quota while a Sort or TopN
   * was due to spill. As in TiDB, no other action runs during that time.
   */
  readonly shieldedBytes?: number;
  /** The memory of a clearly larger statement, which the server limit left running instead. */
  readonly sparedBytes?: number;
  readonly liveMemory?: LiveMemory;
  /** Absent on the simulation, whose nodes audit their trackers themselves. */
  readonly accounting?: Accounting;
  /** The lines of the change under test that ran meanwhile, as `file:line`; absent if unknown. */
  readonly changedLines?: readonly string[];
  readonly seconds?: number;
  /** The statement as it was sent, by which a report finds its memory, requests and log lines. */
  readonly sent?: InvolvedStatement;
  /** Its peak memory without pressure, if the quota was chosen from that. */
  readonly needBytes?: number;
  /** The executor sets it for every statement that it measures. */
  readonly enforcement?: Enforcement;
  /**
   * Its transaction's writes or locks may count against the quota, and are not in `memoryBytes`.
   */
  readonly hasWriteBuffer?: boolean;
  /** The fault that explains its error, its lost connection or its timeout. */
  readonly excuse?: Excuse;
  /** Why a correct server could have returned another result. */
  readonly resultCaveat?: string;
  /** Why its error or the loss of its connection may have nothing to do with the quota. */
  readonly errorCaveat?: string;
  /** Why a correct server could have let it grow far beyond its quota. */
  readonly peakCaveat?: string;
}

/** The record with further figures of the server's trackers, if there are any. */
export function withAccounting(
  record: ExecutionRecord,
  figures: Accounting | undefined,
): ExecutionRecord {
  return figures ? { ...record, accounting: { ...record.accounting, ...figures } } : record;
}

/** The record of evidence that belongs to no known statement. */
export const UNATTRIBUTED: ExecutionRecord = { sql: '', quotaBytes: 0, ending: 'interrupted' };

/** The operation of a history whose value is an `ExecutionRecord`. */
export const EXECUTION = 'execution';

/** Whether it received the error of KILL. */
export function hasKillError({ error = '' }: Pick<Execution, 'error'>): boolean {
  return error.startsWith(`${ER.QUERY_INTERRUPTED} `);
}

/**
 * The ending, with what only the server's figures show: a spill, or a cancellation that v8.5.0
 * reports with the error of KILL because a coprocessor reader noticed it first.
 */
export function endingByUsage(execution: Omit<ExecutionRecord, 'sql'>): ExecutionEnding {
  const { ending, event } = execution;
  if (ending === 'completed' && wroteToDisk(execution)) return 'spilled';
  const isMisreported =
    ending === 'failed' && event === undefined && hasKillError(execution) && isBreaching(execution);
  return isMisreported ? 'cancelled' : ending;
}

export function hasResult({ ending }: Observation): boolean {
  return ending === 'completed' || ending === 'spilled';
}

/** Whether a memory limit is known to have affected an execution. */
export function isBreaching({ ending, quotaBytes, memoryBytes = 0 }: Observation): boolean {
  if (ending === 'spilled' || ending === 'cancelled' || ending === 'panicked') return true;
  return quotaBytes > 0 && memoryBytes > quotaBytes;
}

/** Whether it began to spill, however it ended. */
export function wroteToDisk({
  ending,
  diskBytes = 0,
  spilledBy = [],
}: Observation & Aftermath): boolean {
  return ending === 'spilled' || diskBytes > 0 || spilledBy.length > 0;
}

/** Whether the server is known to have acted on a memory limit. */
export function hasDegraded(record: ExecutionRecord): boolean {
  return record.ending === 'cancelled' || record.ending === 'panicked' || wroteToDisk(record);
}

/** The symptoms of a fault that its ending may be. */
export function symptomsOf({
  ending,
  error = '',
  session,
  event,
}: ExecutionRecord): readonly Symptom[] {
  if (ending === 'timed out') return ['long wait'];
  if (event === 'disconnect') return [];
  if (ending === 'disconnected' || session === 'closed') return ['lost connection'];
  return ending === 'failed' ? symptomsOfError(error) : [];
}

/** The operators that a symptom without a stack may come from. */
export function suspectsOf({ operators, spilledBy }: ExecutionRecord): readonly string[] {
  return suspectsAmong(operators, spilledBy);
}
