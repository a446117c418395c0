import { type LoggedPanic, UNATTRIBUTED } from '../../checker/contract/execution.ts';
import type { ContractViolation } from '../../checker/contract/finding.ts';
import { judge } from '../../checker/contract/judge.ts';
import { crashViolation } from '../../checker/contract/panics.ts';
import type { LogEntry } from '../../runner/logs/log-entry.ts';
import { CONNECTION_FIELDS } from '../../runner/logs/log-entry.ts';
import { crashIn } from '../servers/logs/crashes.ts';
import { eventsIn } from '../servers/logs/log-events.ts';
import { alarmIncident } from './alarm-incident.ts';
import {
  LARGE_STATEMENT_BYTES,
  LoggedBreach,
  reportsBreach,
  startOf,
  survivedMsIn,
} from './breach.ts';
import type { EntryKind } from './entry-kind.ts';
import type { Incident } from './incident.ts';
import { errorsIn, fileErrorIn, type LimitError, limitErrorIn } from './limit-error.ts';
import { LogWriter } from './log-writer.ts';
import { isDefect, losesSession, runtimeErrorOf } from './logged-violations.ts';
import { isAboutMemory, looksLikePanic } from './memory-mention.ts';
import { killsTidb, OomKills, parseKillLine } from './oom-kills.ts';
import {
  clientErrorIncident,
  otherProgramIncident,
  programAt,
  receivedRuntimeError,
  stacksIn,
  violationsOfClientError,
} from './other-programs.ts';
import { isServer } from './programs.ts';
import { eventIncident, type ServerEvent } from './server-incident.ts';
import { PAUSE_MS, UnattributedEntries } from './unattributed.ts';
import { AFTERMATH_MS, UnclaimedPanics } from './unclaimed-panics.ts';

/** A starting server logs for up to this long before its welcome message. */
const STARTUP_MS = 10_000;
/** A restart later than this after a memory shortage is not linked to it. */
const SHORTAGE_MS = 3_600_000;
const MAX_REMEMBERED = 10_000;

/** Receives what a server's log shows. */
export interface LogListener {
  breach(breach: LoggedBreach, node: string): void;
  event(ms: number, incident: () => Incident, violations?: readonly ContractViolation[]): void;
  /** An entry that mentions memory or a panic, and has no known meaning. */
  unrecognized(entry: LogEntry): void;
}

interface OtherProgram {
  readonly program: string;
  readonly panic: LoggedPanic;
  readonly isCrash: boolean;
}

/** Follows the log of one server, and assigns its entries to statements by connection and time. */
export class ServerLogReader {
  /** Statements that have not ended yet, by connection. */
  private readonly open = new Map<string, LoggedBreach>();
  private readonly endedMs = new Map<string, number>();
  /** The latest `expensive_query` of each connection without a breach. */
  private readonly expensive = new Map<string, LogEntry>();
  private readonly unattributed: UnattributedEntries;
  private readonly kills: OomKills;
  private readonly panics: UnclaimedPanics;
  private victim: LoggedBreach | undefined;
  private risk: LogEntry | undefined;
  private firstMs = Number.NaN;
  private nowMs = Number.NaN;
  /** The last time that the server was short of memory. */
  private shortageMs = Number.NEGATIVE_INFINITY;
  private noVictimMs = Number.NEGATIVE_INFINITY;
  private hasRun = false;
  /** Whether the log has shown why the server ended. */
  private isDown = false;
  private readonly writer = new LogWriter();

  constructor(
    private readonly node: string,
    private readonly findings: LogListener,
  ) {
    this.kills = new OomKills(node, (...event) => findings.event(...event));
    this.panics = new UnclaimedPanics((breach) => findings.breach(breach, node));
    this.unattributed = new UnattributedEntries(
      (breach) => this.open.get(breach.connection) === breach,
      (breach) => findings.breach(breach, node),
    );
  }

  /** Whether an entry is so much older than the last one that it must be of another log. */
  isOlder({ ms }: LogEntry): boolean {
    return ms < this.nowMs - PAUSE_MS;
  }

  /** @param kind the kind of the entry's message, if that is known */
  take(entry: LogEntry, kind: EntryKind | undefined): void {
    const ms = entry.ms || this.nowMs || 0;
    if (Number.isNaN(this.firstMs)) this.firstMs = ms;
    this.releasePanics(ms);
    const { alarm, crash, panic: recovered } = eventsIn(entry);
    if (alarm)
      this.findings.event(ms, () => alarmIncident(alarm, entry), judge({ ...UNATTRIBUTED, alarm }));
    if (alarm?.race) return;
    const mayPanic = kind === undefined || kind === 'spill failed' || kind === 'failed';
    const panic = mayPanic && recovered && isDefect(recovered) ? recovered : undefined;
    this.writer.take(entry.excerpt, 0);
    const received = kind === undefined || kind === 'crashed' ? receivedIn(entry) : undefined;
    const other = kind === 'failed' ? undefined : this.otherProgramOf(entry, crash, panic);
    if (received !== undefined) {
      const incident = () => clientErrorIncident(entry, received);
      this.findings.event(ms, incident, violationsOfClientError(received));
    } else if (other !== undefined) this.readOtherProgram(other, entry, ms);
    else if (entry.isFatal) this.readFatal(entry, ms);
    else if (crash) this.readCrash(entry, ms);
    else if (kind === 'failed' || (panic && losesSession(panic)))
      this.readFailure(entry, ms, panic);
    else if (panic) this.panics.add({ panic, entry, ms, connection: connectionOf(entry) ?? '' });
    else if (kind === undefined && !alarm && !recovered && isUnknownPanic(entry))
      this.findings.unrecognized(entry);
    else if (kind === undefined) this.readOther(entry, ms);
    else this.read(kind, entry, ms);
    this.hasRun ||= kind !== undefined || ms - this.firstMs > STARTUP_MS;
    this.nowMs = ms;
  }

  end(): void {
    this.closeAll('log ended');
    this.kills.flush();
  }

  private read(kind: EntryKind, entry: LogEntry, ms: number): void {
    switch (kind) {
      case 'throttled':
      case 'delegated':
      case 'rows spilled':
      case 'groups spilled':
      case 'spill failed':
        this.unattributed.add(kind, entry, ms, limitErrorIn(entry));
        break;
      case 'over quota':
      case 'expensive':
        this.readExpensive(kind, entry, ms);
        break;
      case 'victim':
      case 'victim signalled':
      case 'victim running':
      case 'victim ended':
        this.readVictim(kind, entry, ms);
        break;
      case 'kill finished':
        this.open.get(connectionOf(entry) ?? '')?.record(kind, entry, ms);
        break;
      case 'risk':
        this.risk = entry;
        this.readEvent('alarm', entry, ms);
        break;
      case 'shut down':
        this.isDown = true;
        break;
      case 'other program started':
        // TiDB prints such a banner too when it runs the code of a tool.
        this.isDown ||= !this.hasRun;
        break;
      case 'OOM killer':
        this.readKill(entry, ms);
        break;
      case 'alarm':
      case 'no victim':
      case 'started':
        this.readEvent(kind, entry, ms);
        break;
      default:
        this.readOther(entry, ms, kind);
    }
  }

  /** An entry that matters only if it has a limit error, or mentions memory. */
  private readOther(entry: LogEntry, ms: number, kind?: EntryKind): void {
    const error = limitErrorIn(entry);
    if (error !== undefined) this.readError(kind ?? kindOfError(entry, error), entry, ms, error);
    else if (isAboutMemory(entry)) this.findings.unrecognized(entry);
  }

  private readError(kind: EntryKind, entry: LogEntry, ms: number, error: LimitError): void {
    const isClient = kind === 'client error';
    // A client numbers its own connections differently.
    const connection = error.connection ?? (isClient ? undefined : connectionOf(entry)) ?? '';
    if (connection === '' && !isClient) {
      const isAftermath = ms - (this.endedMs.get(error.limit) ?? Number.NaN) < AFTERMATH_MS;
      const isRepeated = isAftermath && kind === 'worker panic';
      if (!isRepeated) this.unattributed.add(kind, entry, ms, error);
      return;
    }
    const sinceEndMs = ms - (this.endedMs.get(connection) ?? Number.NaN);
    if (kind !== 'kill initiated' && !this.open.has(connection) && sinceEndMs < AFTERMATH_MS)
      return;
    const breach = this.breachOf(connection, entry, ms);
    if (!breach.error?.text) breach.error = error;
    this.assign(breach, kind, entry, ms);
    if (isClient) this.close(breach, 'failed');
  }

  /** A statement that has not ended, such as a hung one, may own the panics that are overdue. */
  private releasePanics(ms: number): void {
    if (!this.panics.hasOverdue(ms)) return;
    for (const breach of [...this.open.values()].reverse()) this.panics.attributeTo(breach);
    this.panics.reportOverdue(ms);
  }

  private readExpensive(kind: EntryKind, entry: LogEntry, ms: number): void {
    const connection = connectionOf(entry) ?? '';
    const known = this.open.get(connection);
    const isKnown = known?.precedes(entry, ms) === false;
    const isBreach = kind === 'over quota' || reportsBreach(entry);
    if (!isKnown && !isBreach && (entry.bytes('mem_max') ?? 0) < LARGE_STATEMENT_BYTES) {
      if (known !== undefined) this.close(known, 'connection continued');
      remember(this.expensive, connection, entry);
      return;
    }
    const breach = this.breachOf(connection, entry, ms);
    breach.startMs = startOf(entry, ms);
    breach.progress = entry;
    if (isBreach && breach.stopMs === undefined) this.assign(breach, 'over quota', entry, ms);
    else {
      breach.runningMs = ms;
      breach.readFields(entry);
    }
  }

  private readVictim(kind: EntryKind, entry: LogEntry, ms: number): void {
    const connection = connectionOf(entry) ?? this.victim?.connection ?? '';
    const known = this.open.get(connection);
    const hasEnded = kind === 'victim ended';
    if (known === undefined && (hasEnded || kind === 'victim signalled')) {
      // The statement has been reported already, unless the log starts after its selection.
      if (this.shortageMs < ms - SHORTAGE_MS) this.findings.unrecognized(entry);
      return;
    }
    const isNext = kind === 'victim' && known?.steps.has('victim ended') === true;
    if (isNext) this.close(known, 'connection continued');
    const breach = this.breachOf(connection, entry, ms);
    if (kind === 'victim running') {
      const sinceMs = ms - (breach.steps.get('victim') ?? ms);
      breach.survivedMs = Math.max(breach.survivedMs, sinceMs, survivedMsIn(entry));
      breach.runningMs = ms;
    }
    breach.record(kind, entry, ms);
    breach.risk ??= this.risk;
    this.victim = hasEnded ? undefined : breach;
    if (hasEnded) return;
    this.shortageMs = ms;
    breach.selection ??= entry;
  }

  private readFailure(entry: LogEntry, ms: number, own: LoggedPanic | undefined): void {
    // A file error right after a spill is taken to be the end of that spill.
    const isAfterSpill = this.unattributed.hasSpillSince(ms - AFTERMATH_MS);
    const error = limitErrorIn(entry) ?? (isAfterSpill ? fileErrorIn(entry) : undefined);
    const connection = connectionOf(entry) ?? error?.connection ?? '';
    const panic = own ?? this.panics.causeOf(entry.text('err'), connection, ms);
    const isBug = (panic ?? runtimeErrorOf(entry)) !== undefined;
    const known = this.open.get(connection);
    // A limit error ends the statement that reached the limit, however its SQL is spelled.
    const lastSeenMs = Math.max(known?.lastMs ?? ms, known?.runningMs ?? 0);
    const isKnown = error !== undefined && ms - lastSeenMs < 2 * PAUSE_MS;
    if (!isKnown && known?.precedes(entry, ms) === true) this.close(known, 'connection continued');
    if (error === undefined && !isBug && !this.open.has(connection)) {
      this.expensive.delete(connection);
      if (isAboutMemory(entry) || looksLikePanic(entry)) this.findings.unrecognized(entry);
      return;
    }
    const breach = (isKnown ? known : undefined) ?? this.breachOf(connection, entry, ms);
    this.expensive.delete(connection);
    breach.error = error ?? breach.error;
    if (panic !== undefined) breach.panics.push(panic);
    breach.failure = entry;
    if (breach.hasNoLimit && !(isBug && isAfterSpill)) breach.record('failed', entry, ms);
    else this.assign(breach, 'failed', entry, ms);
    this.close(breach, 'failed');
    remember(this.endedMs, connection, ms);
    if (error !== undefined) remember(this.endedMs, error.limit, ms);
  }

  private readKill(entry: LogEntry, ms: number): void {
    const line = parseKillLine(entry.text('text') ?? '');
    if (line === undefined) return;
    this.kills.take(line, ms);
    if (!killsTidb(line)) return;
    this.closeAll('server ended');
    this.isDown = true;
  }

  /** Undefined unless the entry has a crash or a panic that is not known to be a server's. */
  private otherProgramOf(
    entry: LogEntry,
    crash: LoggedPanic | undefined,
    recovered: LoggedPanic | undefined,
  ): OtherProgram | undefined {
    const panic = crash ?? recovered;
    if (panic === undefined) return undefined;
    const program = programAt(stacksIn(entry, panic), this.writer.name, this.node);
    // Only TiDB raises a limit error, and its workers often log a panic without any sign of TiDB.
    const isOwnLimit = limitErrorIn(entry)?.isFromClient === false;
    const isOfServer = isServer(program) || (program === '' && (!crash || isOwnLimit));
    return isOfServer ? undefined : { program, panic, isCrash: crash !== undefined };
  }

  private readOtherProgram(other: OtherProgram, entry: LogEntry, ms: number): void {
    const { program, panic, isCrash } = other;
    const error = limitErrorIn(entry);
    if (error !== undefined) this.readError('client error', entry, ms, error);
    else this.findings.event(ms, () => otherProgramIncident(program, entry, panic, isCrash));
  }

  private readFatal(entry: LogEntry, ms: number): void {
    const isTiflashLimit = limitErrorIn(entry)?.limit === 'tiflash';
    this.readEvent(isTiflashLimit ? 'TiFlash crashed' : 'fatal', entry, ms);
  }

  private readCrash(entry: LogEntry, ms: number): void {
    const trace = entry.text('text') ?? '';
    const error = limitErrorIn(entry);
    const isOtherProgram =
      /\.go:\d+ \+0x/.test(trace) && /\bmain\./.test(trace) && !/tidb|tikv\/pd/.test(trace);
    if (error?.isFromClient === true) this.readError('client error', entry, ms, error);
    else if (isOtherProgram) this.findings.unrecognized(entry);
    else if (error?.connection === undefined) this.readEvent('crashed', entry, ms);
    else {
      const breach = this.breachOf(error.connection, entry, ms);
      breach.error = error;
      breach.crash = entry;
      this.assign(breach, 'crashed', entry, ms);
      this.closeAll('server ended');
      this.isDown = true;
    }
  }

  private readEvent(kind: ServerEvent['kind'], entry: LogEntry, ms: number): void {
    this.hasRun ||= ms - this.firstMs > STARTUP_MS;
    // The server repeats "no victim" every five seconds.
    const isRepeated = kind === 'no victim' && ms - this.noVictimMs <= PAUSE_MS;
    const isExpected = kind === 'started' && (this.isDown || !this.hasRun);
    const isCrash = kind === 'crashed' || kind === 'fatal';
    if (!isRepeated && !isExpected) {
      const sinceMs = ms - this.shortageMs;
      const event = { kind, entry, sinceShortageMs: sinceMs > SHORTAGE_MS ? undefined : sinceMs };
      const violations = isCrash ? [crashViolation(crashIn(entry))] : [];
      this.findings.event(ms, () => eventIncident(event, this.node), violations);
    }
    if (kind === 'no victim') this.noVictimMs = ms;
    this.shortageMs = kind === 'started' ? Number.NEGATIVE_INFINITY : ms;
    if (kind !== 'started' && !isCrash) return;
    this.closeAll('server ended');
    this.isDown = isCrash;
  }

  /** The open breach of a connection if the entry belongs to it; otherwise a new one. */
  private breachOf(connection: string, entry: LogEntry, ms: number): LoggedBreach {
    const known = this.open.get(connection);
    if (known?.precedes(entry, ms) === false) return known;
    if (known !== undefined) this.close(known, 'connection continued');
    const breach = new LoggedBreach(connection, entry, ms);
    if (this.open.size >= MAX_REMEMBERED) this.closeAll('log ended');
    this.open.set(connection, breach);
    breach.readFields(entry);
    const earlier = this.expensive.get(connection);
    const isRecent = earlier !== undefined && ms - earlier.ms < 2 * PAUSE_MS;
    const startMs = startOf(entry, ms) ?? Number.NEGATIVE_INFINITY;
    if (isRecent && startMs <= earlier.ms && !breach.hasOtherSql(earlier.text('sql') ?? '')) {
      breach.readFields(earlier);
      breach.progress = earlier;
    }
    return breach;
  }

  /** Gives a statement an entry, and the earlier entries without a connection that fit it. */
  private assign(breach: LoggedBreach, kind: EntryKind, entry: LogEntry, ms: number): void {
    this.unattributed.claim(breach, ms);
    breach.record(kind, entry, ms);
  }

  private closeAll(outcome: LoggedBreach['outcome']): void {
    this.unattributed.release(Number.POSITIVE_INFINITY);
    this.releasePanics(Number.POSITIVE_INFINITY);
    for (const breach of [...this.open.values()]) this.close(breach, outcome);
  }

  private close(breach: LoggedBreach, outcome: LoggedBreach['outcome']): void {
    breach.outcome = outcome;
    this.open.delete(breach.connection);
    this.panics.attributeTo(breach);
    if (this.victim === breach) this.victim = undefined;
    this.findings.breach(breach, this.node);
  }
}

function receivedIn(entry: LogEntry): string | undefined {
  return errorsIn(entry)
    .map(receivedRuntimeError)
    .find((error) => error !== undefined);
}

function isUnknownPanic(entry: LogEntry): boolean {
  return looksLikePanic(entry) && limitErrorIn(entry) === undefined;
}

function connectionOf(entry: LogEntry): string | undefined {
  const connection = entry.text(...CONNECTION_FIELDS);
  // Internal sessions have connection 0.
  return connection === '0' ? undefined : connection;
}

function kindOfError(entry: LogEntry, { isFromClient }: LimitError): EntryKind {
  if (isFromClient || entry.message === 'client error') return 'client error';
  return /panic/i.test(entry.message) ? 'worker panic' : 'error';
}

/** Adds to a cache that is cleared when it is full. */
export function remember<Value>(cache: Map<string, Value>, key: string, value: Value): void {
  if (cache.size >= MAX_REMEMBERED) cache.clear();
  cache.set(key, value);
}
