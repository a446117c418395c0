import type { ServerAccess } from '../../../cases/memory/server-access.ts';
import type { Sources } from '../../../checker/contract/contract-checker.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import type { Scenario } from '../../../checker/contract/scenario.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { pinnedSettings } from '../../phases/pinned-settings.ts';
import type { ContractEvidence, TimedRecord } from '../../phases/world.ts';
import type { NamedEvidence, RunOptions } from '../../settings/options.ts';
import { assertOneForEach, type EvidenceRequest, openEvidence } from '../evidence/open-evidence.ts';
import { ServerMonitor } from '../evidence/server-monitor.ts';
import { watchUsage } from '../evidence/statement-usage.ts';
import { StatusPort } from '../evidence/status-port.ts';
import type { MysqlSource } from '../mysql-source.ts';
import type { Servers } from '../servers.ts';
import { OwnAccess } from './own-access.ts';
import { RealAccess, SESSION_EVENTS } from './real-access.ts';
import { SessionsWatch } from './sessions-watch.ts';
import { TableJournal } from './table-journal.ts';

/** A line in the unified log format that Go code wrote. TiKV's lines name a Rust file. */
const GO_LOG_LINE = /\] \[[\w-]+\.go:\d+\]|"caller":"[\w-]+\.go:/;

interface WatchedServer {
  readonly request: EvidenceRequest;
  readonly monitor: ServerMonitor<ExecutionRecord>;
  readonly sessions: SessionsWatch;
  readonly status: StatusPort | undefined;
}

/** Observes the TiDB servers of a run, for the quota contract. */
export class RealContract implements ContractEvidence {
  private readonly journal = new TableJournal();
  private access: RealAccess | undefined = undefined;
  private hasCollectedLog = false;

  private constructor(
    private readonly source: MysqlSource,
    private readonly watched: readonly [WatchedServer, ...WatchedServer[]],
  ) {}

  /** Throws a `UsageError` if the named evidence does not fit the servers. */
  static async open(
    source: MysqlSource,
    servers: Servers,
    named: NamedEvidence,
    nowUs: () => number,
  ): Promise<RealContract> {
    assertOneForEach(named, source.nodeCount);
    const watch = async (index: number): Promise<WatchedServer> => {
      const connect = () => source.connect(index);
      const request = { connect, own: servers.own?.(index), named, index };
      const evidence = await openEvidence(request);
      const monitor = new ServerMonitor<ExecutionRecord>(evidence);
      const status = evidence.status && new StatusPort(evidence.status.address);
      await monitor.ignorePresent();
      const hasLateLog = !monitor.has('log') && servers.drainLogs !== undefined;
      return {
        request,
        monitor,
        status,
        sessions: new SessionsWatch(monitor, connect, nowUs, hasLateLog),
      };
    };
    const watched: [WatchedServer, ...WatchedServer[]] = [await watch(0)];
    while (watched.length < source.nodeCount) watched.push(await watch(watched.length));
    return new RealContract(source, watched);
  }

  /** A session whose statements are observed. */
  connect(node = 0): Promise<Session> {
    return this.sessionsOn(node).open(this.journal);
  }

  sessionsOn(node: number): SessionsWatch {
    return (this.watched[node % this.watched.length] as WatchedServer).sessions;
  }

  get statusPorts(): StatusPort[] {
    return this.watched.flatMap(({ status }) => status ?? []);
  }

  /**
   * The last server, for a search beside other clients. Its settings stay as they are. Dumps and
   * profiles would show their statements too, so leaks are decided with theirs, at the end.
   */
  sharedAccess(memory: RunOptions['memory']): ServerAccess {
    const node = this.watched.length - 1;
    const connect = () => this.source.connect(node);
    this.sessionsOn(node).isExclusive = true;
    let latest: Scenario | undefined;
    return {
      events: SESSION_EVENTS,
      fixed: pinnedSettings(memory),
      connect,
      async watch(_session, scenario) {
        latest = scenario;
        const readUsage = await watchUsage(await connect(), scenario.sql);
        return async () => (await readUsage()) ?? {};
      },
      aftermath: (connection, ending) => {
        const { sql = '', quotaBytes = 0 } = latest ?? {};
        return this.sessionsOn(node).aftermath(connection, { sql, quotaBytes, ending });
      },
    };
  }

  /**
   * Hands the first server to a caller that runs one statement at a time, and observes it itself.
   */
  exclusiveAccess(memory: RunOptions['memory']): RealAccess {
    const [{ request, monitor }] = this.watched;
    const reopen = async (): Promise<void> => monitor.switchTo(await openEvidence(request));
    this.access = request.own
      ? new OwnAccess(this.source, monitor, request.own, reopen, memory)
      : new RealAccess(this.source, monitor);
    return this.access;
  }

  /** A line that a log command or Kubernetes has collected. It may be of any of the servers. */
  addCollectedLine(line: string): void {
    const [{ monitor }] = this.watched;
    if (monitor.has('log')) return;
    this.hasCollectedLog ||= GO_LOG_LINE.test(line);
    monitor.reader.push(line);
  }

  takeRecords(isLast: boolean): TimedRecord[] {
    if (this.access !== undefined && !isLast) return [];
    return this.watched.flatMap(({ sessions }) => sessions.take(isLast));
  }

  /** The connections that close from now on are closed by Wavetank. */
  endRun(): void {
    for (const { sessions } of this.watched) sessions.isEnding = true;
  }

  async finish(): Promise<void> {
    if (this.access === undefined)
      await Promise.all(this.watched.map(({ sessions }) => sessions.finish()));
  }

  /** Of each kind of evidence, the state of the server that shows the least. */
  sources(): Sources {
    const all = this.access
      ? [this.access.sources]
      : this.watched.map(({ monitor }) => monitor.sources(false));
    const least = (name: keyof Sources): Sources['log'] =>
      all.map((sources) => sources[name]).find(({ state }) => state !== 'examined') ?? {
        state: 'examined',
      };
    return {
      log: this.hasCollectedLog ? { state: 'examined' } : least('log'),
      tmpStorage: least('tmpStorage'),
      statusPort: least('statusPort'),
    };
  }
}
