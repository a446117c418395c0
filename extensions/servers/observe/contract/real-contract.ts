/**
 * This folder observes statements under memory pressure on a real TiDB. It combines what the client
 * saw with the node's log and other evidence, into the records that `checker/contract/` checks.
 */

import type { Sources } from '../../../../checker/contract/contract-checker.ts';
import type { ExecutionRecord } from '../../../../checker/contract/execution.ts';
import type { TimedRecord } from '../../../../runner/phases/client-reports.ts';
import { pinnedSettings } from '../../../../runner/phases/pinned-settings.ts';
import type { NamedEvidence, RunOptions } from '../../../../runner/settings/options.ts';
import type { MysqlSource } from '../../connect/mysql-source.ts';
import type { SqlNode } from '../../connect/sql-node.ts';
import { ForeignLog } from '../../logs/foreign/foreign-log.ts';
import type { LogPositions } from '../../logs/log-positions.ts';
import type { Servers } from '../../start/servers.ts';
import { assertOneForEach, type EvidenceRequest, openEvidence } from '../evidence/open-evidence.ts';
import { ServerMonitor } from '../evidence/server-monitor.ts';
import { StatusPort } from '../evidence/status-port.ts';
import { openObserved, type TidbSession } from './contract-listener.ts';
import { LogClaims } from './log-claims.ts';
import { NodeObserver } from './node-observer.ts';
import { OwnAccess } from './own-access.ts';
import { RealAccess } from './real-access.ts';
import { SharedAccess } from './shared-access.ts';
import { TableJournal } from './table-journal.ts';

/** A line in the unified log format that Go code wrote. TiKV's lines name a Rust file. */
const GO_LOG_LINE = /\] \[[\w-]+\.go:\d+\]|"caller":"[\w-]+\.go:/;

interface WatchedServer {
  readonly request: EvidenceRequest;
  readonly node: SqlNode;
  readonly observer: NodeObserver;
  readonly status: StatusPort | undefined;
}

/** Observes the TiDB servers of a run, for the quota contract. */
export class RealContract {
  private readonly journal = new TableJournal();
  /** By job. */
  private readonly exclusive: RealAccess[] = [];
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
    nodeAt: (index: number) => SqlNode,
    positions?: LogPositions,
  ): Promise<RealContract> {
    assertOneForEach(named, source.nodeCount);
    const ofLateLog = new LogClaims(true);
    // The jobs of a search run one build, so each need not wait to confirm the same leak or hang.
    const confirmed = servers.areSeparate ? new Set<string>() : undefined;
    const watch = async (index: number): Promise<WatchedServer> => {
      const node = nodeAt(index);
      const request = { connect: node.connect, own: servers.own?.(index), named, index, positions };
      const evidence = await openEvidence(request);
      const monitor = new ServerMonitor<ExecutionRecord>(evidence, undefined, confirmed);
      const status = evidence.status && new StatusPort(evidence.status.address);
      await monitor.ignorePresent();
      const hasLateLog = !monitor.has('log') && servers.logs !== undefined;
      const traits = { hasLateLog, isOwn: !!request.own, isExitChecked: !!servers.uptime };
      const claims = hasLateLog ? ofLateLog : undefined;
      const takeChangedLines = () => request.own?.takeChangedLines();
      const observer = new NodeObserver({ ...node, ...traits, takeChangedLines }, monitor, claims);
      const logs = [evidence.log, ...(servers.logs ?? [])];
      observer.foreignLogs = logs.filter((log) => log instanceof ForeignLog);
      return { request, node, status, observer };
    };
    const watched: [WatchedServer, ...WatchedServer[]] = [await watch(0)];
    while (watched.length < source.nodeCount) watched.push(await watch(watched.length));
    const contract = new RealContract(source, watched);
    if (watched[0].observer.node.hasLateLog) contract.followLateLogs(servers);
    // What was logged before the run is the work of none of its statements.
    contract.collect(true);
    return contract;
  }

  /** A session whose statements are observed. */
  connect(index = 0): Promise<TidbSession> {
    const { node, observer } = this.watched[index % this.watched.length] as WatchedServer;
    return openObserved(node, observer, this.journal);
  }

  get observers(): NodeObserver[] {
    return this.watched.map(({ observer }) => observer);
  }

  get statusPorts(): StatusPort[] {
    return this.watched.flatMap(({ status }) => status ?? []);
  }

  /** The last server, for a search beside other clients. */
  sharedAccess(memory: RunOptions['memory']): RealAccess {
    const { node, observer } = this.watched.at(-1) as WatchedServer;
    return new SharedAccess(node, observer, memory);
  }

  /** The server of a job, for a caller that runs one statement at a time. */
  exclusiveAccess(memory: RunOptions['memory'], job = 0, slowdown = 1): RealAccess {
    const { request, node, observer } = this.watched[job] as WatchedServer;
    const reopen = async (): Promise<void> =>
      observer.monitor.switchTo(await openEvidence(request));
    observer.isSerial = true;
    const access = request.own
      ? new OwnAccess(node, observer, this.source.database, request.own, reopen, memory)
      : new RealAccess(node, observer, pinnedSettings(memory));
    access.slowdown = slowdown;
    this.exclusive[job] = access;
    return access;
  }

  /** Nothing tells which address belongs to which of these logs, so one observer takes them all. */
  private followLateLogs({ nodes, logs = [] }: Servers): void {
    const { monitor } = this.watched[0].observer;
    const storage = nodes.filter(({ kind }) => kind === 'tikv' || kind === 'pd');
    monitor.lateLogs = logs.filter(({ node }) => !storage.some(({ name }) => name === node));
    for (const log of monitor.lateLogs)
      log.on('line', (line) => {
        this.hasCollectedLog ||= GO_LOG_LINE.test(line);
      });
  }

  /** Returns whether a record of the search must wait for the log. `collect` then reports it. */
  defer(ofSearch: TimedRecord, job = 0): boolean {
    const { observer } = this.watched.at(
      this.exclusive.length > 0 ? job % this.exclusive.length : -1,
    ) as WatchedServer;
    return observer.claims.defer(ofSearch);
  }

  /** @param isLast whether the servers have stopped, so that no more evidence will come */
  collect(isLast: boolean): void {
    for (const observer of this.observers) observer.collect(isLast);
  }

  async finish(): Promise<void> {
    await Promise.all(this.observers.map((observer) => observer.finish()));
  }

  /** Of each kind of evidence, the state of the server that shows the least. */
  sources(): Sources {
    const all =
      this.exclusive.length > 0
        ? this.exclusive.map(({ sources }) => sources)
        : this.watched.map(({ observer }) => observer.monitor.sources(false));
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
