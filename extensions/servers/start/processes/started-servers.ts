import { appendFileSync, existsSync, mkdtempSync, readFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { counted } from '../../../../base/counted.ts';
import { UsageError } from '../../../../base/usage-error.ts';
import { messageOf } from '../../../../checker/errors/error-message.ts';
import { ConnectionLost } from '../../../../cluster/shared/errors.ts';
import type { Session } from '../../../../cluster/shared/session.ts';
import type { PlannedFault } from '../../../../nemesis/faults/fault.ts';
import type { ArmedFault, NotNow } from '../../../../nemesis/inject/index.ts';
import { Interrupted } from '../../../../runner/phases/interrupted.ts';
import type { Address } from '../../../../runner/settings/address.ts';
import { makeFolder } from '../../../../runner/store/make-folder.ts';
import type { HealthProbe } from '../../connect/health-probe.ts';
import type { PdApi } from '../../connect/pd-api.ts';
import { inSession, succeeds } from '../../connect/server-queries.ts';
import { cannotInject, type Diagnosis, omitted } from '../../fault/diagnosis.ts';
import { InterruptionCounter } from '../../fault/failpoints/interrupted-commits.ts';
import { sampleFault } from '../../fault/fault-support.ts';
import { inspectKeepUp } from '../../fault/keep-up.ts';
import { inspectPd, samplePdFaults } from '../../fault/pd/pd-faults.ts';
import { processProblem } from '../../fault/processes/process-problem.ts';
import { clipped } from '../../logs/crash-line.ts';
import type { ServerLog } from '../../logs/server-log.ts';
import { type ClusterFile, keepUpLimits, topologyOf } from '../../process/cluster-file.ts';
import { killOrphans } from '../../process/orphans.ts';
import { LOOPBACK } from '../../process/reserve-ports.ts';
import type { ServerProcess } from '../../process/server-process.ts';
import type { Intent, Opening, OwnServer, Servers, ServersUptime } from '../servers.ts';
import { GroupFaults, isOnClock } from './group-faults.ts';
import { InitialState } from './initial-state.ts';
import { ServerGroup } from './server-group.ts';
import { startGroups, untilPdServes, untilReplicated } from './start-order.ts';

const SET_UP_LIMIT_MS = 60_000;
const POLL_MS = 100;

/** The other kinds use the same mechanisms. */
const SAMPLED = ['kill', 'pause', 'partition', 'clog', 'delay', 'skew'] as const;

/** The servers of a file, started by Wavetank, each with its own folder and ports. */
export class StartedServers implements Servers {
  readonly address: Address;
  readonly nodes: Servers['nodes'];
  readonly pd: PdApi | undefined;
  readonly points: Servers['points'];
  private readonly file: ClusterFile;
  /** Those of the file, without the ones that faults add. */
  private readonly servers: readonly ServerProcess[];
  private readonly faults: GroupFaults;
  /** Whether the case restarts a server that has crashed. */
  private isSupervised = false;
  /** Only of a cluster that may serve several runs. */
  private initial: InitialState | undefined = undefined;
  private isReset = false;

  private constructor(
    private readonly group: ServerGroup,
    readonly areSeparate: boolean,
  ) {
    const { file } = group;
    this.file = file;
    this.pd = group.pd;
    this.nodes = topologyOf(file);
    this.servers = [...group.servers];
    this.faults = new GroupFaults(group);
    this.points = this.faults.points;
    const servers = this.servers
      .filter(({ speaksSql }) => speaksSql)
      .map(({ link }) => ({ host: LOOPBACK, port: link.port, stream: () => link.open() }));
    this.address = { user: file.user, servers, tls: 'off' };
  }

  /** Rejects with `Interrupted` as soon as the user stops the start. */
  static async start(file: ClusterFile, opening: Opening): Promise<StartedServers> {
    const { say, stopping = () => false, jobs = 1 } = opening;
    const killed = killOrphans();
    if (killed > 0) say(`killed ${killed} servers that an earlier run left running`);
    const all = new StartedServers(
      await ServerGroup.of(withCopies(file, jobs), opening.coverage),
      jobs > 1,
    );
    const over = new AbortController();
    try {
      await Promise.race([all.setUp(opening, over.signal), interruption(stopping, over.signal)]);
    } catch (error) {
      await all.halt();
      const explained = error instanceof UsageError ? all.withAdviceAndLogs(error, opening) : error;
      await all.stop();
      throw explained;
    } finally {
      over.abort();
    }
    return all;
  }

  /** Each possible fault, on the first server of each kind. */
  async sampleFaults(): Promise<readonly PlannedFault[]> {
    const onProcesses = Object.keys(this.file.servers)
      .flatMap((kind) => SAMPLED.map((fault) => sampleFault(fault, `${kind}-0`)))
      .filter((fault) => processProblem(fault, this.file) === undefined);
    return this.pd === undefined ? onProcesses : [...onProcesses, ...samplePdFaults()];
  }

  async inspect({ plan, isSample }: Intent): Promise<readonly Diagnosis[]> {
    const problems = plan.faults.flatMap((fault) => {
      const problem = processProblem(fault, this.file);
      if (problem !== undefined) return [cannotInject(fault, problem)];
      const missing = this.faults.missingTool(fault);
      return missing === undefined ? [] : [omitted(fault, missing)];
    });
    const limited = { faults: plan.faults.filter((fault) => !isOnClock(fault)) };
    return [
      ...(await inspectPd(this.pd, plan)),
      ...(isSample ? [] : inspectKeepUp(keepUpLimits(this.file), limited)),
      ...problems,
    ];
  }

  own(index: number): OwnServer {
    const server = this.servers.filter(({ speaksSql }) => speaksSql)[index] as ServerProcess;
    const { folder, values, port, coverage } = server.setup;
    return {
      folder,
      log: server.log,
      statusPort: values.has('status') ? Number(values.get('status')) : undefined,
      restart: async (config, sql) => {
        // A fault that has killed the server decides when it returns.
        if (server.isKilled) throw new ConnectionLost(`${server.name} is down`);
        this.isSupervised = true;
        const failure = await server.reinstall(config);
        if (failure !== undefined)
          throw new ConnectionLost(`${server.name} did not restart: ${failure}`);
        // With other servers beside it, the data is in TiKV.
        const isEmptied = this.servers.length === 1 || this.areSeparate;
        await this.executeAll([...(isEmptied ? this.file['set-up'] : []), sql], port);
        return isEmptied;
      },
      takeExit() {
        const { exit } = server;
        server.exit = undefined;
        server.crashes.length = 0;
        return exit;
      },
      takeChangedLines: () => (server.pid ? coverage?.live?.take(server.pid) : undefined),
    };
  }

  nodeAt(address: string): string | undefined {
    return this.group.nodeAt(address);
  }

  watch(): readonly HealthProbe[] {
    return this.servers.map(({ probe }) => probe);
  }

  get password(): string {
    return this.group.login.password;
  }

  get processes(): readonly ServerProcess[] {
    return this.group.servers;
  }

  get logs(): readonly ServerLog[] {
    return this.group.servers.map(({ log }) => log);
  }

  drainLogs(sink: (node: string, line: string) => void): void {
    for (const server of this.group.servers) server.drainLog((line) => sink(server.name, line));
  }

  uptime(): ServersUptime {
    const crashes = this.group.servers.flatMap((server) => server.crashes);
    const unchecked = this.servers
      .filter(({ hadBlockedShutdown }) => hadBlockedShutdown)
      .map(({ name }) => `not checked: a shutdown of ${name} timed out during another outage`);
    const note = this.servers
      .filter(({ postponedStarts }) => postponedStarts > 0)
      .map(
        ({ name, postponedStarts }) =>
          `${name} had ${counted(postponedStarts, 'failed start')} during an outage of PD or TiKV`,
      )
      .concat(this.logs.flatMap(({ gap }) => gap ?? []))
      .concat(unchecked)
      .join('; ');
    return { servers: this.servers.length, crashes, note };
  }

  /** Whether all SQL servers have crashed: nothing restarts them. */
  isGone(): boolean {
    if (this.isSupervised) return false;
    return this.servers.every(({ speaksSql, exit }) => !speaksSql || exit !== undefined);
  }

  lostControl(): string | undefined {
    return this.group.network?.failure;
  }

  arm(planned: PlannedFault, _label?: string, regionId?: string): ArmedFault | NotNow {
    return this.faults.arm(planned, regionId);
  }

  /** A run that was aborted may have left a scheduler, such as the eviction of a restart. */
  async restore(): Promise<void> {
    await this.pd?.restore();
  }

  async reset(): Promise<void> {
    const { initial, pd, servers } = this;
    if (!initial || !pd || this.isSupervised || servers.some(({ isServing }) => !isServing)) return;
    if ((await pd.restore()).length > 0) return;
    const restored = inSession(this.connect(), (session) => initial.restore(session, pd));
    this.isReset = await succeeds(restored);
  }

  /** Prepares servers that were reset for the run of another file; resolves to whether it could. */
  async reopen({ 'set-up': setUp }: ClusterFile): Promise<boolean> {
    for (const log of this.logs) log.read();
    const hasFailed = this.servers.some(({ log, report }) => log.has('alarm') || report);
    if (!this.isReset || hasFailed || this.uptime().crashes.length > 0) return false;
    this.isReset = false;
    if (this.points) this.points.interruptions = new InterruptionCounter();
    for (const server of this.servers) {
      server.postponedStarts = 0;
      server.hadBlockedShutdown = false;
      server.log.forgetGap();
      server.probe.downtimes.length = 0;
    }
    return succeeds(this.executeAll(setUp));
  }

  async halt(): Promise<string> {
    this.points?.stop();
    await this.group.halt();
    return this.group.root;
  }

  async stop(): Promise<void> {
    await this.halt();
    await this.group.remove();
  }

  private withAdviceAndLogs({ message }: UsageError, { startAdvice, out }: Opening): UsageError {
    const lines = [message, startAdvice, keepLogs(this.servers, out)];
    return new UsageError(lines.filter((line) => line !== undefined).join('\n'));
  }

  private async startFirst(server: ServerProcess, { say, plan }: Opening): Promise<void> {
    await this.group.prepare(server);
    await this.faults.prepareClock(server, plan);
    this.group.launch(server);
    const failure = await server.untilHealthy(say);
    if (failure === undefined) return say(`${server.name} is up`);
    // It may have been waiting for an earlier server that crashed.
    const culprit = this.servers.find(({ exit }) => exit !== undefined) ?? server;
    const lines = culprit.excerpt.map((line) => `\n  ${clipped(line)}`).join('');
    const cause = culprit === server ? '' : `; ${culprit.name} had crashed: ${culprit.exit}`;
    throw new UsageError(`--target: ${server.name} did not start: ${failure}${cause}${lines}`);
  }

  private async setUp(opening: Opening, over: AbortSignal): Promise<void> {
    for (const group of this.areSeparate ? [this.servers] : startGroups(this.servers)) {
      await Promise.all(group.map((server) => this.startFirst(server, opening)));
      if (this.pd && group[0]?.setup.component === 'pd') await untilPdServes(this.pd, over);
    }
    const { refusal } = this.group.login;
    if (refusal)
      opening.say(`warning: every user of this machine can log in to the server: ${refusal}`);
    const stores = this.nodes.filter(({ kind }) => kind === 'tikv').length;
    if (this.pd !== undefined && stores > 1) await untilReplicated(this.pd, stores, over);
    const { pd, address } = this;
    if (address.servers.length === 0) return;
    if (opening.keeper && pd)
      this.initial = await inSession(this.connect(), (session) =>
        InitialState.read(session, pd),
      ).catch(() => undefined);
    for (const { port } of this.areSeparate ? address.servers : address.servers.slice(0, 1)) {
      await this.executeAll(this.file['set-up'], port).catch((error: Error) => {
        throw new UsageError(`--target: set-up: ${error.message}`);
      });
    }
  }

  private executeAll(statements: readonly string[], port?: number): Promise<void> {
    return inSession(this.connect(port), async (session) => {
      for (const sql of statements) await session.execute(sql);
    });
  }

  private connect(port = this.address.servers[0]?.port ?? 0): Promise<Session> {
    const limits = { connectTimeout: SET_UP_LIMIT_MS, statementTimeout: SET_UP_LIMIT_MS };
    return this.group.login.open(port, limits);
  }
}

function withCopies(file: ClusterFile, copies: number): ClusterFile {
  const kinds = Object.entries(file.servers).map(
    ([name, kind]) => [name, { ...kind, count: kind.count * copies }] as const,
  );
  return { ...file, servers: Object.fromEntries(kinds) };
}

/** Rejects when the user interrupts the start; resolves when the start is over. */
async function interruption(stopping: () => boolean, over: AbortSignal): Promise<void> {
  while (!stopping()) {
    await sleep(POLL_MS);
    if (over.aborted) return;
  }
  throw new Interrupted();
}

/** Copies the logs of a failed start, and returns a line that says where to, or why not. */
function keepLogs(servers: readonly ServerProcess[], out: string = tmpdir()): string | undefined {
  const logs = servers.flatMap(({ name, log }) =>
    log.files.filter(existsSync).map((path) => ({ name, text: readFileSync(path) })),
  );
  if (logs.every(({ text }) => text.length === 0)) return undefined;
  try {
    makeFolder(out);
    const folder = mkdtempSync(join(out, 'failed-start-'));
    for (const { name, text } of logs) appendFileSync(join(folder, `${name}.log`), text);
    return `the servers' logs are in ${folder}`;
  } catch (error) {
    return `the servers' logs could not be kept: ${messageOf(error)}`;
  }
}
