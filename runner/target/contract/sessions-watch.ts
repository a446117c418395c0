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
import type { TimedRecord } from '../../simulation/world.ts';
import type { ServerMonitor } from '../evidence/server-monitor.ts';
import type { RealSession } from '../mysql-source.ts';
import { ObservedSession } from './observed-session.ts';
import type { TableJournal } from './table-journal.ts';

/** Workers may still log when the client already has their error. */
const WORKERS_MS = 20;

/** A logged panic waits this long for the response of its statement. */
const UNCLAIMED_US = 2_000_000;

/** Records that wait for the end of the run. */
const MAX_WAITING = 100;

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
  private readonly unexplained: Waiting[] = [];
  private readonly connections = new Set<string>();

  constructor(
    private readonly monitor: ServerMonitor<ExecutionRecord>,
    private readonly connect: () => Promise<RealSession>,
    private readonly nowUs: () => number,
    private readonly hasLateLog: boolean,
  ) {}

  async open(journal: TableJournal): Promise<Session> {
    const session = await this.connect();
    const connection = String((await session.execute('SELECT CONNECTION_ID()')).rows[0]?.[0]);
    this.connections.add(connection);
    return new ObservedSession(session, journal, (record, tookMs) =>
      this.add(record, tookMs, connection),
    );
  }

  /** The records since the last call. With `isLast`, also those that were waiting for evidence. */
  take(isLast: boolean): TimedRecord[] {
    this.readLog();
    for (const { record, connection, ...times } of isLast ? this.unexplained.splice(0) : []) {
      this.ready.push({ ...times, record: { ...record, panics: this.claim(connection, record) } });
    }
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
    if (seen.ending === 'timed out' || this.isEnding) {
      if (this.unanswered.length < MAX_WAITING)
        this.unanswered.push({ record: seen, connection, ...times });
      return;
    }
    if (this.monitor.has('log')) await sleep(WORKERS_MS);
    const { spilledBy = [] } = this.readLog(seen.ending === 'cancelled' ? connection : undefined);
    const record = { ...seen, spilledBy, panics: this.claim(connection, seen) };
    const needsStack = seen.ending !== 'cancelled' || seen.session === 'closed';
    const waits = this.hasLateLog && needsStack && this.unexplained.length < MAX_WAITING;
    if (waits) this.unexplained.push({ record, connection, ...times });
    else this.ready.push({ record, ...times });
    await this.monitor.attribute(record);
  }

  private readLog(failed?: string): Aftermath {
    const logged = this.monitor.logged(failed);
    for (const panic of logged.panics ?? []) {
      // A late log has the lines of all servers.
      const isOurs =
        this.hasLateLog || panic.connection === undefined || this.connections.has(panic.connection);
      if (isOurs && panicProblem(panic) !== undefined)
        this.unclaimed.push({ panic, atUs: this.nowUs() });
    }
    if (logged.crash !== undefined) this.report({ ...UNATTRIBUTED, crash: logged.crash });
    return logged;
  }

  /** A worker names no connection. In a late log, only its value links it to a statement. */
  private claim(connection: string, { error = '' }: ExecutionRecord): LoggedPanic[] {
    const isOwn = ({ connection: named, value }: LoggedPanic): boolean =>
      named === undefined ? !this.hasLateLog || error.endsWith(value) : named === connection;
    const own = this.unclaimed.map(({ panic }) => panic).filter(isOwn);
    this.unclaimed = this.unclaimed.filter(({ panic }) => !isOwn(panic));
    return own;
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
