import { once } from 'node:events';
import { chmodSync } from 'node:fs';
import { type AddressInfo, createServer } from 'node:net';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { UsageError } from '../../../base/usage-error.ts';
import { runCheck } from '../../../checker/check.ts';
import type { CheckResult } from '../../../checker/checker.ts';
import { UPTIME_CHECK } from '../../../checker/run-checks.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';
import type { PlannedFault } from '../../../nemesis/fault.ts';
import type { ArmedFault, NotNow } from '../../../nemesis/inject/index.ts';
import { groupBy } from '../../../reports/group-by.ts';
import { Interrupted } from '../../phases/interrupted.ts';
import type { Address } from '../../settings/address.ts';
import { describeCrash } from '../crash-line.ts';
import type { Diagnosis } from '../diagnosis.ts';
import { cannotInject } from '../diagnosis.ts';
import { faultsSupportedBy, isSupportedBy, sampleFault } from '../fault-support.ts';
import { type HealthProbe, openSession } from '../health-probe.ts';
import { PdApi } from '../pd/pd-api.ts';
import { armPdFault, inspectPd, samplePdFaults } from '../pd/pd-faults.ts';
import type { Intent, OwnServer, Servers } from '../servers.ts';
import {
  type ClusterFile,
  fillIn,
  KEEP_UP_REACHED,
  serversIn,
  topologyOf,
} from './cluster-file.ts';
import { PROCESS_FAULTS, processProblem } from './faults.ts';
import { Guard } from './guard.ts';
import { createWorkFolder, killOrphans } from './orphans.ts';
import { ServerProcess } from './server-process.ts';

const HOST = '127.0.0.1';
const SET_UP_LIMIT_MS = 60_000;
const POLL_MS = 100;

/** The servers of a file, started by Wavetank, each with its own folder and ports. */
export class StartedServers implements Servers {
  readonly address: Address;
  readonly nodes: Servers['nodes'];
  private readonly guard: Guard;
  private readonly servers: readonly ServerProcess[];
  private readonly pd: PdApi | undefined;
  /** Whether the case restarts a server that has crashed. */
  private isSupervised = false;

  private constructor(
    private readonly file: ClusterFile,
    ports: ReadonlyMap<string, number>,
  ) {
    const root = createWorkFolder();
    // Servers that run as another user must be able to reach their own folder.
    chmodSync(root, 0o711);
    this.guard = new Guard(root);
    const shared = addressesOf(ports);
    const pd = file['pd-api'];
    this.pd = pd === undefined ? undefined : new PdApi(fillIn(pd, shared));
    this.nodes = topologyOf(file);
    this.servers = serversIn(file).map(({ name, settings: kind }) => {
      const folder = join(root, name);
      const own = kind.ports.map((port) => [port, String(ports.get(`${name}.${port}`))] as const);
      const values = new Map([['data', folder], ['name', name], ...own, ...shared]);
      const user = kind.ports.includes('sql') ? file.user : undefined;
      const port = ports.get(`${name}.${user === undefined ? kind.ports[0] : 'sql'}`) as number;
      return new ServerProcess({ name, kind, folder, values, port, user, guard: this.guard });
    });
    const servers = this.servers
      .filter(({ speaksSql }) => speaksSql)
      .map(({ link }) => ({ host: HOST, port: link.port, stream: () => link.open() }));
    this.address = { user: file.user, servers, tls: 'off' };
  }

  /** Starts the servers one by one. Rejects with `Interrupted` as soon as `stopping` says so. */
  static async start(file: ClusterFile, say: (text: string) => void, stopping = () => false) {
    const killed = killOrphans();
    if (killed > 0) say(`killed ${killed} servers that an earlier run left running`);
    const names = serversIn(file).flatMap(({ name, settings }) =>
      settings.ports.map((port) => `${name}.${port}`),
    );
    const free = await freePorts(names.length);
    const ports = new Map(names.map((name, i) => [name, free[i] as number]));
    const all = new StartedServers(file, ports);
    const over = new AbortController();
    try {
      await Promise.race([all.setUp(say), interruption(stopping, over.signal)]);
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

  async inspect({ plan }: Intent): Promise<readonly Diagnosis[]> {
    const problems = plan.faults.flatMap((fault) => {
      const problem = processProblem(fault, this.file);
      return problem === undefined ? [] : [cannotInject(fault, problem)];
    });
    return [...(await inspectPd(this.pd, plan)), ...problems];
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

  watch(): readonly HealthProbe[] {
    return this.servers.map(({ probe }) => probe);
  }

  drainLogs(sink: (node: string, line: string) => void): void {
    for (const server of this.servers) server.drainLog((line) => sink(server.name, line));
  }

  findings(): readonly CheckResult[] {
    const crashed = this.servers.find(({ exit }) => exit !== undefined);
    const excerpt = crashed?.excerpt.lines.join(' / ') || undefined;
    const crash = crashed && describeCrash(crashed.name, excerpt, crashed.exit);
    return [runCheck(UPTIME_CHECK, { servers: this.servers.length, crash })];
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
    const up = this.servers.filter(({ probe }) => probe.isHealthy);
    if (up.length <= this.file['keep-up']) return KEEP_UP_REACHED;
    const restart = (): void => server.launch(this.isAlone());
    return { ...PROCESS_FAULTS[fault](server, restart, planned), hit: server.name };
  }

  async stop(): Promise<void> {
    for (const server of this.servers) {
      server.probe.stop();
      server.kill();
    }
    await this.guard.end();
  }

  private async startFirst(server: ServerProcess, say: (text: string) => void): Promise<void> {
    await server.prepare();
    server.launch(this.isAlone());
    const failure = await server.untilHealthy();
    if (failure === undefined) return say(`${server.name} is up`);
    // It may have been waiting for an earlier server that crashed.
    const culprit = this.servers.find(({ exit }) => exit !== undefined) ?? server;
    culprit.drainLog(() => undefined);
    const lines = culprit.excerpt.lines.map((line) => `\n  ${line}`).join('');
    const cause = culprit === server ? '' : `; ${culprit.name} had crashed: ${culprit.exit}`;
    throw new UsageError(`--target: ${server.name} did not start: ${failure}${cause}${lines}`);
  }

  private async setUp(say: (text: string) => void): Promise<void> {
    for (const server of this.servers) await this.startFirst(server, say);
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

/** `galera.group` → the addresses of all servers of that kind, `galera-0.group` → that of one. */
function addressesOf(ports: ReadonlyMap<string, number>): Map<string, string> {
  const addresses = new Map([...ports].map(([name, port]) => [name, `${HOST}:${port}`]));
  const kinds = groupBy(addresses, ([name]) => name.replace(/-\d+\./, '.'));
  for (const [kind, all] of kinds) addresses.set(kind, all.map(([, address]) => address).join());
  return addresses;
}

/** Returns `count` distinct loopback ports that are free now. */
export async function freePorts(count: number): Promise<number[]> {
  const servers = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(servers.map((server) => once(server, 'listening')));
  const ports = servers.map((server) => (server.address() as AddressInfo).port);
  await Promise.all(servers.map((server) => once(server.close(), 'close')));
  return ports;
}
