import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { counted } from '../../../base/counted.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { runCheck } from '../../../checker/check.ts';
import type { CheckResult } from '../../../checker/checker.ts';
import { UPTIME_CHECK } from '../../../checker/run-checks.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import type { PlannedFault } from '../../../nemesis/fault.ts';
import { integerParameter } from '../../../nemesis/inject/handler.ts';
import type { ArmedFault, NotNow } from '../../../nemesis/inject/index.ts';
import { groupBy } from '../../../reports/group-by.ts';
import { Interrupted } from '../../phases/interrupted.ts';
import type { Address } from '../../settings/address.ts';
import { clipped, describeCrash } from '../crash-line.ts';
import type { Diagnosis } from '../diagnosis.ts';
import { cannotInject, omitted } from '../diagnosis.ts';
import { faultsSupportedBy, isSupportedBy, sampleFault } from '../fault-support.ts';
import { openSession } from '../health-checks.ts';
import type { HealthProbe } from '../health-probe.ts';
import { inspectKeepUp, keepUpRefusal } from '../keep-up.ts';
import { PdApi } from '../pd/pd-api.ts';
import { armPdFault, inspectPd, samplePdFaults } from '../pd/pd-faults.ts';
import type { Intent, Opening, OwnServer, Servers } from '../servers.ts';
import type { ServerHistory } from '../unplanned-exits.ts';
import { clockSetterOf } from './clocks/clock-tools.ts';
import { ServerClock } from './clocks/server-clock.ts';
import {
  type ClusterFile,
  fillIn,
  keepUpLimits,
  serversIn,
  targetKindOf,
  topologyOf,
} from './cluster-file.ts';
import { PROCESS_FAULTS, processProblem } from './faults.ts';
import { Guard } from './guard.ts';
import { createWorkFolder, killOrphans } from './orphans.ts';
import { LOOPBACK, type ReservedPorts, reservePorts } from './reserve-ports.ts';
import { ServerProcess } from './server-process.ts';
import { startGroups, untilPdServes, untilReplicated } from './start-order.ts';

const START_TIMEOUT_US = 60_000_000;
const SET_UP_LIMIT_MS = 60_000;
/** A server responds before its group has a leader again. */
const ELECTION_MS = 20_000;
const POLL_MS = 100;

/** The servers of a file, started by Wavetank, each with its own folder and ports. */
export class StartedServers implements Servers {
  readonly address: Address;
  readonly nodes: Servers['nodes'];
  private readonly guard: Guard;
  private readonly servers: readonly ServerProcess[];
  readonly pd: PdApi | undefined;
  private readonly root: string;
  /** By server: its clock, or why that cannot be skewed. */
  private readonly clocks = new Map<string, ServerClock | string>();
  /** Whether the case restarts a server that has crashed. */
  private isSupervised = false;

  private constructor(
    private readonly file: ClusterFile,
    private readonly reserved: ReservedPorts,
  ) {
    const ports = new Map(portNames(file).map((name, i) => [name, reserved.ports[i] as number]));
    const startTimeoutMs = (file['start-timeout'] ?? START_TIMEOUT_US) / 1000;
    const root = createWorkFolder();
    this.root = root;
    // Servers that run as another user must be able to reach their own folder.
    chmodSync(root, 0o711);
    this.guard = new Guard(root);
    const shared = addressesOf(ports);
    const pd = file['pd-api'];
    this.pd = pd === undefined ? undefined : new PdApi(fillIn(pd, shared));
    this.nodes = topologyOf(file);
    this.servers = serversIn(file).map(({ name, kind: kindName, settings: kind }) => {
      const folder = join(root, name);
      const own = kind.ports.map((port) => [port, String(ports.get(`${name}.${port}`))] as const);
      const values = new Map([['data', folder], ['name', name], ...own, ...shared]);
      const user = kind.ports.includes('sql') ? file.user : undefined;
      const port = ports.get(`${name}.${user === undefined ? kind.ports[0] : 'sql'}`) as number;
      return new ServerProcess({
        name,
        kind,
        folder,
        values,
        port,
        user,
        guard: this.guard,
        component: targetKindOf(kindName),
        startTimeoutMs,
        hadOutageSince: (ms) =>
          this.hadOutageSince(ms, name, kindName === 'tidb' ? ['pd', 'tikv'] : ['pd']),
      });
    });
    const servers = this.servers
      .filter(({ speaksSql }) => speaksSql)
      .map(({ link }) => ({ host: LOOPBACK, port: link.port, stream: () => link.open() }));
    this.address = { user: file.user, servers, tls: 'off' };
  }

  /** Rejects with `Interrupted` as soon as the user stops the start. */
  static async start(file: ClusterFile, opening: Opening): Promise<StartedServers> {
    const { say, stopping = () => false } = opening;
    const killed = killOrphans();
    if (killed > 0) say(`killed ${killed} servers that an earlier run left running`);
    const all = new StartedServers(file, await reservePorts(portNames(file).length));
    const over = new AbortController();
    try {
      await Promise.race([all.setUp(opening, over.signal), interruption(stopping, over.signal)]);
    } catch (error) {
      await all.stop();
      throw error;
    } finally {
      over.abort();
    }
    return all;
  }

  /** Each possible fault, on the first server of each kind. */
  async sampleFaults(): Promise<readonly PlannedFault[]> {
    const onProcesses = Object.keys(this.file.servers)
      .flatMap((kind) =>
        faultsSupportedBy('process').map((fault) => sampleFault(fault, `${kind}-0`)),
      )
      .filter((fault) => processProblem(fault, this.file) === undefined);
    return this.pd === undefined ? onProcesses : [...onProcesses, ...samplePdFaults()];
  }

  async inspect({ plan, isSample }: Intent): Promise<readonly Diagnosis[]> {
    const problems = plan.faults.flatMap((fault) => {
      const problem = processProblem(fault, this.file);
      if (problem !== undefined) return [cannotInject(fault, problem)];
      const clock = fault.fault === 'skew' && this.clocks.get(fault.target);
      return typeof clock === 'string' ? [omitted(fault, clock)] : [];
    });
    const limited = { faults: plan.faults.filter(({ fault }) => fault !== 'skew') };
    return [
      ...(await inspectPd(this.pd, plan)),
      ...(isSample ? [] : inspectKeepUp(keepUpLimits(this.file), limited)),
      ...problems,
    ];
  }

  own(index: number): OwnServer {
    const server = this.servers.filter(({ speaksSql }) => speaksSql)[index] as ServerProcess;
    const { folder, values, port } = server.setup;
    return {
      folder,
      logFiles: server.logFiles,
      statusPort: values.has('status') ? Number(values.get('status')) : undefined,
      restart: async (config, sql) => {
        // A fault that has killed the server decides when it returns.
        if (server.isKilled) throw new ConnectionLost(`${server.name} is down`);
        this.isSupervised = true;
        const failure = await server.reinstall(config);
        if (failure !== undefined)
          throw new ConnectionLost(`${server.name} did not restart: ${failure}`);
        // With other servers beside it, the data is in TiKV.
        const isEmptied = this.servers.length === 1;
        await this.executeAll(port, [...(isEmptied ? this.file['set-up'] : []), sql]);
        return isEmptied;
      },
      takeExit() {
        const { exit } = server;
        server.exit = undefined;
        return exit;
      },
    };
  }

  nodeAt(address: string): string | undefined {
    const hasIt = ({ setup: { kind, values } }: ServerProcess): boolean =>
      kind.ports.some((port) => address.endsWith(`:${values.get(port)}`));
    return this.servers.find(hasIt)?.name;
  }

  watch(): readonly HealthProbe[] {
    return this.servers.map(({ probe }) => probe);
  }

  drainLogs(sink: (node: string, line: string) => void): void {
    for (const server of this.servers) server.drainLog((line) => sink(server.name, line));
  }

  findings(history?: ServerHistory): readonly CheckResult[] {
    const crashed = this.servers.find(({ exit }) => exit !== undefined);
    // A process cannot log its SIGKILL.
    const lines = crashed?.exit === 'SIGKILL' ? [] : crashed?.exitLines;
    const excerpt = lines?.join(' / ') || undefined;
    const atUs = history?.exits.find(({ node }) => node === crashed?.name)?.atUs;
    const crash = crashed && { ...describeCrash(crashed.name, excerpt, crashed.exit), atUs };
    const note = this.servers
      .filter(({ postponedStarts }) => postponedStarts > 0)
      .map(
        ({ name, postponedStarts }) =>
          `${name} had ${counted(postponedStarts, 'failed start')} during an outage of PD or TiKV`,
      )
      .join('; ');
    return [runCheck(UPTIME_CHECK, { servers: this.servers.length, crash, ...(note && { note }) })];
  }

  /** Whether all SQL servers have crashed: nothing restarts them. */
  isGone(): boolean {
    if (this.isSupervised) return false;
    return this.servers.every(({ speaksSql, exit }) => !speaksSql || exit !== undefined);
  }

  arm(planned: PlannedFault): ArmedFault | NotNow {
    const byPd = armPdFault(this.pd, planned);
    if (byPd !== undefined) return byPd;
    const server = this.servers.find(({ name }) => name === planned.target);
    if (server === undefined) return `there is no ${planned.target}`;
    const { fault } = planned;
    if (!isSupportedBy('process', fault)) throw new Error(`${fault} should have been refused`);
    if (fault === 'skew') {
      const clock = this.clocks.get(server.name) ?? 'its clock was not prepared';
      return typeof clock === 'string' ? clock : clock.skew(integerParameter(planned, 'offsetUs'));
    }
    const isUp = (wanted: string): boolean =>
      this.servers.some(({ name, probe }) => name === wanted && probe.isHealthy);
    const refusal = keepUpRefusal(keepUpLimits(this.file), server.name, isUp);
    if (refusal !== undefined) return refusal;
    const restart = (): void => server.launch(this.isAlone());
    return { ...PROCESS_FAULTS[fault](server, restart, planned), hit: server.name };
  }

  async halt(): Promise<string> {
    for (const server of this.servers) {
      server.probe.stop();
      server.kill();
    }
    await Promise.all(this.servers.map((server) => server.untilExited()));
    return this.root;
  }

  async stop(): Promise<void> {
    await this.halt();
    await this.guard.end();
    this.reserved.release();
  }

  private async startFirst(server: ServerProcess, { say, plan }: Opening): Promise<void> {
    await server.prepare();
    // libfaketime slows a server down, so it is loaded only where a skew may come.
    const mayBeSkewed =
      plan?.faults.some(({ fault, target }) => fault === 'skew' && target === server.name) ?? true;
    if (mayBeSkewed && server.http !== undefined) {
      const setter = await clockSetterOf(server);
      this.clocks.set(
        server.name,
        typeof setter === 'string' ? setter : new ServerClock(server, setter),
      );
    }
    server.launch(this.isAlone());
    const failure = await server.untilHealthy(say);
    if (failure === undefined) return say(`${server.name} is up`);
    // It may have been waiting for an earlier server that crashed.
    const culprit = this.servers.find(({ exit }) => exit !== undefined) ?? server;
    culprit.drainLog(() => undefined);
    const lines = culprit.excerpt.lines.map((line) => `\n  ${clipped(line)}`).join('');
    const cause = culprit === server ? '' : `; ${culprit.name} had crashed: ${culprit.exit}`;
    throw new UsageError(`--target: ${server.name} did not start: ${failure}${cause}${lines}`);
  }

  private async setUp(opening: Opening, over: AbortSignal): Promise<void> {
    for (const group of startGroups(this.servers)) {
      await Promise.all(group.map((server) => this.startFirst(server, opening)));
      if (this.pd && group[0]?.setup.component === 'pd') await untilPdServes(this.pd, over);
    }
    const stores = this.nodes.filter(({ kind }) => kind === 'tikv').length;
    if (this.pd !== undefined && stores > 1) await untilReplicated(this.pd, stores, over);
    const [first] = this.address.servers;
    if (first === undefined) return;
    await this.executeAll(first.port, this.file['set-up']).catch((error: Error) => {
      throw new UsageError(`--target: set-up: ${error.message}`);
    });
  }

  private async executeAll(port: number, statements: readonly string[]): Promise<void> {
    const limits = { connectTimeout: SET_UP_LIMIT_MS, statementTimeout: SET_UP_LIMIT_MS };
    const session = await openSession(port, this.file.user, limits);
    try {
      for (const sql of statements) await session.execute(sql);
    } finally {
      session.close();
    }
  }

  private hadOutageSince(ms: number, except: string, components: readonly string[]): boolean {
    return this.servers
      .filter(({ name, setup }) => name !== except && components.includes(setup.component))
      .some(({ probe }) =>
        probe.downtimes.some(({ untilMs = Infinity }) => untilMs + ELECTION_MS > ms),
      );
  }

  private isAlone(): boolean {
    return this.servers.every(({ pid }) => pid === undefined);
  }
}

/** Rejects when the user interrupts the start; resolves when the start is over. */
async function interruption(stopping: () => boolean, over: AbortSignal): Promise<void> {
  while (!stopping()) {
    await sleep(POLL_MS);
    if (over.aborted) return;
  }
  throw new Interrupted();
}

/** `galera-0.group`, for each port of each server. */
function portNames(file: ClusterFile): string[] {
  return serversIn(file).flatMap(({ name, settings }) =>
    settings.ports.map((port) => `${name}.${port}`),
  );
}

/** `galera.group` → the addresses of all servers of that kind, `galera-0.group` → that of one. */
function addressesOf(ports: ReadonlyMap<string, number>): Map<string, string> {
  const addresses = new Map([...ports].map(([name, port]) => [name, `${LOOPBACK}:${port}`]));
  const kinds = groupBy(addresses, ([name]) => name.replace(/-\d+\./, '.'));
  for (const [kind, all] of kinds) addresses.set(kind, all.map(([, address]) => address).join());
  return addresses;
}
