import { setTimeout as sleep } from 'node:timers/promises';
import { BLOCKED_AFTER_KILL, killOwnQuery } from '../../../cases/memory/execute/supervisor.ts';
import { ignoreFailure } from '../../../cases/responses.ts';
import type {
  Aftermath,
  ExecutionRecord,
  LoggedPanic,
} from '../../../checker/contract/execution.ts';
import { panicProblem } from '../../../checker/contract/panics.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import type { TimedRecord } from '../../phases/world.ts';
import type { ServerMonitor } from '../evidence/server-monitor.ts';
import type { RealSession } from '../mysql-source.ts';
import { ContractSession } from './observed-session.ts';
import type { TableJournal } from './table-journal.ts';

/** Workers may still log when the client already has their error. */
const WORKERS_MS = 20;

/** A logged panic waits this long for the response of its statement. */
const UNCLAIMED_US = 2_000_000;

/** Records that wait for the end of the run. */
const MAX_UNANSWERED = 100;
const MAX_UNEXPLAINED = 10_000;

/** The record of evidence that belongs to no known statement. */
const UNATTRIBUTED: ExecutionRecord = { sql: '', quotaBytes: 0, ending: 'interrupted' };

interface Waiting extends TimedRecord {
  readonly connection: string;
}

/** Joins what the concurrent sessions of a case have seen of one server with its own evidence. */
export class SessionsWatch {
  isEnding = false;
  private readonly ready: TimedRecord[] = [];
  private unclaimed: { readonly panic: LoggedPanic; readonly atUs: number }[] = [];
  /** Statements without a response, which may hang. */
  private readonly unanswered: Waiting[] = [];
  /** Panics and lost sessions, whose stacks a log command shows only after the run. */
  private unexplained: Waiting[] = [];
  private readonly latestByValue = new Map<string, LoggedPanic>();
  /** The operators that have logged a spill since the last statement under pressure. */
  private readonly spilledBy = new Set<string>();
  /** Whether every connection is the run's, including those that were not opened here. */
  isExclusive = false;
  private readonly connections = new Set<string>();

  constructor(
    private readonly monitor: ServerMonitor<ExecutionRecord>,
    private readonly connect: () => Promise<RealSession>,
    private readonly nowUs: () => number,
    private readonly hasLateLog: boolean,
  ) {}

  async open(journal: TableJournal): Promise<Session> {
    const session = await this.connect();
    const { rows } = await session.execute('SELECT CONNECTION_ID()').catch((error: unknown) => {
      session.close();
      throw error;
    });
    const connection = String(rows[0]?.[0]);
    this.connections.add(connection);
    return new ContractSession(session, journal, {
      failed: (record, tookMs) => this.add(record, tookMs, connection),
      completed: (describe) => this.attributeSpill(describe),
    });
  }

  /** The log's evidence of a statement whose caller makes the record itself. */
  async aftermath(connection: string, seen: ExecutionRecord): Promise<Aftermath> {
    await sleep(WORKERS_MS);
    this.readLog();
    const logged = { spilledBy: this.takeSpills(), panics: this.claim(connection, seen) };
    await this.monitor.attribute({ ...seen, ...logged });
    return logged;
  }

  /** Adds the record of a statement that has spilled and completed. */
  addSpill(record: ExecutionRecord, fromUs: number): void {
    this.ready.push({ record, fromUs, untilUs: this.nowUs() });
  }

  /** The records since the last call. With `isLast`, also those that were waiting for evidence. */
  take(isLast: boolean): TimedRecord[] {
    this.readLog();
    this.unexplained = this.unexplained.filter(({ record, connection, ...times }) => {
      const panics = this.claim(connection, record);
      if (panics.length === 0 && !isLast) return true;
      this.ready.push({ ...times, record: { ...record, panics } });
      return false;
    });
    const dueUs = isLast ? Infinity : this.nowUs() - UNCLAIMED_US;
    while ((this.unclaimed[0]?.atUs ?? Infinity) < dueUs) {
      this.report({
        ...UNATTRIBUTED,
        panics: this.unclaimed.splice(0, 1).map(({ panic }) => panic),
      });
    }
    return this.ready.splice(0);
  }

  /** Looks for hangs and leaks, once the case has closed its sessions. */
  async finish(): Promise<void> {
    const { monitor } = this;
    for (const { record, connection } of this.unanswered) {
      const blocked =
        (await this.kill(connection).catch(ignoreFailure)) && (await monitor.blockedStacks(true));
      if (!blocked) continue;
      this.report({ ...record, ending: 'hung', error: BLOCKED_AFTER_KILL, blocked });
      await monitor.ignorePresent();
    }
    for (const [{ sql, quotaBytes, scenario, spilledBy = [] }, leak] of await monitor.leaks(
      UNATTRIBUTED,
    )) {
      this.report({
        ...UNATTRIBUTED,
        sql,
        quotaBytes,
        spilledBy,
        ...(scenario && { scenario }),
        ...leak,
      });
    }
  }

  private async kill(connection: string): Promise<boolean> {
    const control = await this.connect();
    return killOwnQuery(control, connection).finally(() => control.close());
  }

  private async add(seen: ExecutionRecord, tookMs: number, connection: string): Promise<void> {
    const untilUs = this.nowUs();
    const times = { fromUs: untilUs - Math.round(tookMs * 1000), untilUs };
    if (seen.ending === 'timed out' || (this.isEnding && seen.ending === 'disconnected')) {
      if (this.unanswered.length < MAX_UNANSWERED)
        this.unanswered.push({ record: seen, connection, ...times });
      return;
    }
    const { session: _, ...withoutSession } = seen;
    const known: ExecutionRecord = this.isEnding ? withoutSession : seen;
    if (this.monitor.has('log')) await sleep(WORKERS_MS);
    this.readLog(seen.ending === 'cancelled' ? connection : undefined);
    const panics = this.claim(connection, seen);
    const record = { ...known, spilledBy: this.takeSpills(), panics };
    const lacksStack =
      panics.length === 0 && (seen.ending !== 'cancelled' || known.session === 'closed');
    const waits = this.hasLateLog && lacksStack && this.unexplained.length < MAX_UNEXPLAINED;
    if (waits) this.unexplained.push({ record, connection, ...times });
    else this.ready.push({ record, ...times });
    await this.monitor.attribute(record);
  }

  /** Otherwise its files would count against the next statement that fails. */
  private async attributeSpill(describe: () => ExecutionRecord): Promise<void> {
    this.readLog();
    const spilledBy = this.takeSpills();
    if (spilledBy.length > 0) await this.monitor.attribute({ ...describe(), spilledBy });
  }

  private takeSpills(): string[] {
    const operators = [...this.spilledBy];
    this.spilledBy.clear();
    return operators;
  }

  private readLog(failed?: string): void {
    const logged = this.monitor.logged(failed);
    for (const operator of logged.spilledBy ?? []) this.spilledBy.add(operator);
    for (const panic of logged.panics ?? []) {
      // A late log has the lines of all servers.
      const isOurs =
        this.hasLateLog ||
        this.isExclusive ||
        panic.connection === undefined ||
        this.connections.has(panic.connection);
      const problem = isOurs ? panicProblem(panic) : undefined;
      if (problem !== undefined) this.unclaimed.push({ panic, atUs: this.nowUs() });
      if (problem?.kind === 'worker panic') this.latestByValue.set(panic.value, panic);
    }
    if (logged.crash !== undefined) this.report({ ...UNATTRIBUTED, crash: logged.crash });
  }

  /** A worker names no connection. In a late log, only its value links it to a statement. */
  private claim(connection: string, record: ExecutionRecord): LoggedPanic[] {
    const received = record.error?.replace(/^\d+ /, '') ?? '';
    const isClosed = record.session === 'closed' || record.ending === 'disconnected';
    const isOwn = ({ connection: named, value }: LoggedPanic): boolean =>
      (named ?? connection) === connection &&
      (!this.hasLateLog || value === received || (named !== undefined && isClosed));
    const own = this.unclaimed.map(({ panic }) => panic).filter(isOwn);
    this.unclaimed = this.unclaimed.filter(({ panic }) => !isOwn(panic));
    // Another statement may have claimed it. Without a stack, it would get a second signature.
    const same = this.latestByValue.get(received);
    return own.length === 0 && same !== undefined ? [same] : own;
  }

  /** The server's own evidence stands, whatever faults were active. */
  private report(record: ExecutionRecord): void {
    this.ready.push({
      record: { ...record, isNearFault: false },
      fromUs: this.nowUs(),
      untilUs: this.nowUs(),
    });
  }
}
