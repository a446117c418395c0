/**
 * The one observer of a real TiDB node, for runs, `replay`, `shrink` and `quota`. It joins what the
 * clients have seen with the node's log, temporary storage and goroutines (`../evidence/`).
 */

import { setTimeout as sleep } from 'node:timers/promises';
import { SECOND_US } from '../../../../base/time-units.ts';
import type { ObservedConnection } from '../../../../cases/shared/pressure/connection.ts';
import { Supervisor } from '../../../../cases/shared/pressure/supervisor.ts';
import { ignoreFailure } from '../../../../cases/shared/responses.ts';
import { circumstancesOf } from '../../../../checker/contract/circumstances.ts';
import {
  type Aftermath,
  type ExecutionRecord,
  hasDegraded,
  hasResult,
  type LoggedPanic,
  symptomsOf,
  UNATTRIBUTED,
} from '../../../../checker/contract/execution.ts';
import type { Session } from '../../../../cluster/shared/session.ts';
import type { TimedRecord } from '../../../../runner/phases/client-reports.ts';
import type { SqlNode } from '../../connect/sql-node.ts';
import type { ForeignLog } from '../../logs/foreign/foreign-log.ts';
import type { Leak, ServerMonitor } from '../evidence/server-monitor.ts';
import { LogClaims } from './log-claims.ts';
import { SpillClaims } from './spill-claims.ts';

/** Workers may still log or spill when the client already has their error. */
const WORKERS_MS = 20;

/** Each examination needs connections of its own. */
const MAX_EXAMINATIONS = 8;

export interface ObservedNode extends Omit<SqlNode, 'connect'> {
  connect(): Promise<Session>;
  /** Whether its log comes from a command or from Kubernetes, with those of the other servers. */
  readonly hasLateLog?: boolean;
  /** Whether `servers.stayed-up` reports its exit. */
  readonly isExitChecked?: boolean;
  /** Whether every connection is Wavetank's. */
  readonly isOwn?: boolean;
  /** See `OwnServer`. */
  takeChangedLines?(): readonly string[] | undefined;
}

export class NodeObserver {
  /** The logs of existing servers in which its connections may appear. */
  foreignLogs: readonly ForeignLog[] = [];
  /** Whether one caller runs one statement at a time, so that all new evidence belongs to that. */
  isSerial = false;
  /** Whether a statement is known to have written a temporary file. */
  hasSpilled = false;
  /** When the latest statement under pressure had ended, by `performance.now()`. */
  endedMs = 0;
  /** The ids of Wavetank's connections. */
  private readonly connections = new Set<string>();
  private crash: LoggedPanic | undefined = undefined;
  private readonly spills = new SpillClaims();
  /** The connections whose present statement a memory limit has killed, according to the log. */
  private readonly killedByLimit = new Set<string>();
  private readonly examinations = new Set<Promise<unknown>>();
  private readonly hung = new Set<string>();

  /** @param claims shared by the servers whose lines are in one log */
  constructor(
    readonly node: ObservedNode,
    readonly monitor: ServerMonitor<ExecutionRecord>,
    readonly claims: LogClaims = new LogClaims(node.hasLateLog === true),
  ) {
    monitor.writerAt = (modifiedMs) => this.spills.writerAt(modifiedMs);
  }

  opened(connection: string): void {
    if (this.connections.has(connection)) {
      this.collect(false);
      this.claims.supersede(connection);
    }
    this.connections.add(connection);
  }

  /** What the log and the node itself show of a statement that has just ended. */
  async evidenceOf(connection: string, seen: ExecutionRecord, fromUs = 0): Promise<Aftermath> {
    const { monitor, node, claims, isSerial } = this;
    // The audits of a search have usually taken that time already.
    const passedMs = isSerial && seen.seconds !== undefined ? performance.now() - this.endedMs : 0;
    const isSeen = monitor.has('log') || monitor.has('tmpStorage');
    if (!hasResult(seen) && isSeen && passedMs < WORKERS_MS) await sleep(WORKERS_MS - passedMs);
    const isLost = seen.excuse === undefined && symptomsOf(seen).includes('lost connection');
    const isDown = isLost && node.isExitChecked && !(await this.responds());
    if (seen.ending === 'hung') {
      this.hung.add(connection);
      await (isSerial ? monitor.ignoreNew() : monitor.ignorePresent());
    }
    if (isLost && isSerial && !node.isOwn) this.flushLogs();
    this.readLog(seen.ending === 'cancelled' ? connection : undefined);
    const crash = isSerial ? this.takeCrash() : undefined;
    node.reports.records.push(...claims.takeJoined(false));
    const panics = claims.claim(connection, seen, fromUs);
    if (isSerial) {
      const others = node.hasLateLog ? claims.takeAbandoned(Infinity) : claims.take();
      panics.push(...others.map(({ panic }) => panic));
    }
    const hasLog = node.hasLateLog || monitor.has('log');
    const spilledBy = this.spillsOf(seen.quotaBytes, fromUs);
    this.noteEnd({ ...seen, spilledBy }, fromUs);
    return {
      spilledBy,
      panics,
      ...(this.killedByLimit.delete(connection) && { wasKilledByLimit: true }),
      ...(hasLog &&
        !crash &&
        claims.lacksEntry({ ...seen, panics }) && { awaitsLogOf: connection }),
      ...(crash && { crash }),
      ...(isDown && { sessionCaveat: 'the whole server stopped responding' }),
    };
  }

  /** Completes the record of a statement that ran beside others, and passes it to the judge. */
  async add(
    connection: ObservedConnection,
    { record: seen, ...times }: TimedRecord,
  ): Promise<void> {
    const { reports } = this.node;
    if (reports.isEnding && seen.ending === 'disconnected')
      return this.examineAbandoned(connection, seen);
    const { session: _, ...withoutSession } = seen;
    const known: ExecutionRecord = reports.isEnding ? withoutSession : seen;
    // The log's spills and panics cannot be those of a statement that completed in memory.
    const isPlain =
      known.ending === 'completed' && known.diskBytes === 0 && known.session !== 'closed';
    const evidence = !isPlain && (await this.evidenceOf(connection.id, known, times.fromUs));
    const record = { ...known, ...evidence };
    if (!this.claims.defer({ record, ...times })) reports.records.push({ record, ...times });
    if (hasDegraded(record) || !hasResult(record)) await this.monitor.attribute(record);
  }

  /** Otherwise the files of a statement that completed would count against the next that fails. */
  async attributeSpill(
    quotaBytes: number,
    fromUs: number,
    describe: () => ExecutionRecord,
  ): Promise<void> {
    this.readLog();
    const spilledBy = this.spillsOf(quotaBytes, fromUs);
    if (spilledBy.length === 0) return;
    const record = { ...describe(), spilledBy };
    this.noteEnd(record, fromUs);
    await this.monitor.attribute(record);
  }

  /** Finds out now whether a statement hangs, because the next kill of the node would hide it. */
  examineAbandoned(connection: ObservedConnection, seen: ExecutionRecord): void {
    const { reports } = this.node;
    if (this.examinations.size >= MAX_EXAMINATIONS) return;
    const { seconds: _, ...steps } = seen;
    const execution = new Supervisor(connection)
      .awaitRelease({ limitUs: SECOND_US, stopping: () => reports.isEnding })
      .then((overdue): ExecutionRecord => ({ ...steps, ending: 'timed out', ...overdue }));
    const examination = reports
      .timed(execution)
      .then((timed) => this.add(connection, timed))
      .finally(() => this.examinations.delete(examination));
    this.examinations.add(examination);
  }

  /** Looks for leaks while other statements go on. Called regularly, so that a kill hides few. */
  async examineLeaks(): Promise<void> {
    if (this.isSerial || !this.monitor.hasUndecided) return;
    const sinceMs = await this.runningSinceMs().catch(ignoreFailure);
    if (sinceMs !== undefined) this.reportLeaks(await this.monitor.orphans(sinceMs, UNATTRIBUTED));
  }

  /** A fault is about to kill the node. What is left by then cannot be decided any more. */
  killing(fault: string): void {
    this.hung.clear();
    for (const { sql } of this.monitor.forgetUndecided())
      if (sql !== '') this.report({ ...UNATTRIBUTED, sql, remainsLostTo: fault });
  }

  /** Passes on the evidence that no statement has claimed. `isLast`: no more will come. */
  collect(isLast: boolean): void {
    if (this.isSerial && !isLast) return;
    const { records, cluster } = this.node.reports;
    if (isLast && !this.node.isOwn) this.flushLogs();
    this.readLog();
    records.push(...this.claims.takeJoined(isLast));
    const abandoned = isLast ? this.claims.take() : this.claims.takeAbandoned(cluster.nowUs());
    for (const { panic, atUs } of abandoned)
      this.report({ ...UNATTRIBUTED, panics: [panic] }, atUs);
    const crash = this.takeCrash();
    if (crash !== undefined) this.report({ ...UNATTRIBUTED, crash });
  }

  /** Decides the remaining hangs and leaks, once the case has closed its sessions. */
  async finish(): Promise<void> {
    await Promise.all(this.examinations);
    if (!this.isSerial) this.reportLeaks(await this.monitor.leaks(UNATTRIBUTED));
  }

  async responds(): Promise<boolean> {
    const session = await this.node.connect().catch(ignoreFailure);
    session?.close();
    return session !== undefined;
  }

  /** The earliest time at which a statement that is still running may have begun. */
  private async runningSinceMs(): Promise<number> {
    const session = await this.node.connect();
    const nowMs = performance.now();
    const { rows } = await session
      .execute('SELECT id, time FROM information_schema.processlist WHERE info IS NOT NULL')
      .finally(() => session.close());
    const seconds = rows.flatMap(([id, time]) => (this.hung.has(String(id)) ? [] : Number(time)));
    return nowMs - 1000 * (1 + Math.max(0, ...seconds));
  }

  private reportLeaks(leaks: ReadonlyMap<ExecutionRecord, Leak>): void {
    for (const [origin, leak] of leaks) {
      const { sql, quotaBytes, scenario, spilledBy = [], excuse } = origin;
      const known = {
        circumstances: circumstancesOf(origin),
        ...(scenario && { scenario }),
        ...(excuse && { excuse }),
      };
      this.report({ ...UNATTRIBUTED, sql, quotaBytes, spilledBy, ...known, ...leak });
    }
  }

  private spillsOf(quotaBytes: number, fromUs: number): string[] {
    return this.isSerial ? this.spills.takeAll() : this.spills.under(quotaBytes, fromUs);
  }

  private noteEnd(record: ExecutionRecord, fromUs: number): void {
    const durationMs = (this.node.reports.cluster.nowUs() - fromUs) / 1000;
    if (!this.isSerial) this.spills.ended(record, durationMs);
  }

  private takeCrash(): LoggedPanic | undefined {
    const { crash } = this;
    this.crash = undefined;
    return crash;
  }

  /** A crash report has no last line. Only the exit of a started server ends it by itself. */
  private flushLogs(): void {
    for (const log of this.monitor.logs) log.flush();
  }

  private readLog(failed?: string): void {
    const { hasLateLog, isOwn, reports } = this.node;
    const { spills = [], panics = [], crash } = this.monitor.logged(failed);
    for (const spill of spills) this.spills.add(spill, reports.cluster.nowUs());
    // A late entry may be that of an earlier statement of its connection.
    for (const id of this.monitor.logs.flatMap((log) => log.take('limitKill')))
      if (!hasLateLog && this.connections.has(id)) this.killedByLimit.add(id);
    for (const panic of panics) {
      // Workers log their panics without a connection, and a late log has those of all servers.
      const { connection } = panic;
      if (hasLateLog || isOwn || connection === undefined || this.connections.has(connection))
        this.claims.add(panic, reports.cluster.nowUs());
    }
    // `ServerFailures` has the alarms and crashes of the logs that the run collects itself.
    const isCollected = this.node.isExitChecked && (isOwn || hasLateLog);
    for (const log of isCollected ? [] : this.monitor.logs)
      for (const alarm of log.take('alarm')) this.report({ ...UNATTRIBUTED, alarm });
    if (this.isSerial || !isCollected) this.crash ??= crash;
  }

  private report(record: ExecutionRecord, atUs = this.node.reports.cluster.nowUs()): void {
    this.node.reports.records.push({ record, fromUs: atUs, untilUs: atUs });
  }
}
