import { chmodSync } from 'node:fs';
import { join } from 'node:path';
import { groupBy } from '../../../../base/group-by.ts';
import { UsageError } from '../../../../base/usage-error.ts';
import { FAILPOINT_PORT } from '../../../../nemesis/faults/client-failpoints.ts';
import type { TargetKind } from '../../../../nemesis/faults/targets.ts';
import { PdApi } from '../../connect/pd-api.ts';
import { ServerNetwork } from '../../fault/network/server-network.ts';
import {
  type ClusterFile,
  fillIn,
  type ServerKind,
  serversIn,
  targetKindOf,
} from '../../process/cluster-file.ts';
import type { CoverageFolder } from '../../process/coverage-folder.ts';
import { Guard } from '../../process/guard.ts';
import { Login } from '../../process/login.ts';
import { createWorkFolder } from '../../process/orphans.ts';
import {
  LOOPBACK,
  PROXY_HOST,
  type ReservedPorts,
  reservePorts,
} from '../../process/reserve-ports.ts';
import { ServerProcess } from '../../process/server-process.ts';

/** Somebody may be waiting for the result. */
const LAST_COVERAGE_MS = 5000;
const START_TIMEOUT_US = 60_000_000;
/** A server responds before its group has a leader again. */
const ELECTION_MS = 20_000;

/** The servers that one may wait for when it starts or exits. */
const NEEDS: Readonly<Record<TargetKind, readonly TargetKind[]>> = {
  pd: ['pd'],
  tikv: ['pd'],
  tidb: ['pd', 'tikv'],
  server: ['server'],
};

/** The processes of a servers file, with their folders, their ports and their network. */
export class ServerGroup {
  /** Those of the file, and then those that faults have added. */
  readonly servers: ServerProcess[] = [];
  readonly pd: PdApi | undefined;
  readonly network: ServerNetwork | undefined;
  readonly login: Login;
  readonly root = createWorkFolder();
  private readonly guard = new Guard(this.root);
  private readonly reservations: ReservedPorts[];
  /** The placeholders that all servers have in common. */
  private readonly shared: ReadonlyMap<string, string>;
  private halting: Promise<void> | undefined = undefined;

  private constructor(
    readonly file: ClusterFile,
    reserved: ReservedPorts,
    private readonly coverage: CoverageFolder | undefined,
  ) {
    this.reservations = [reserved];
    this.login = new Login(file.user);
    const ports = new Map(portNames(file).map((name, i) => [name, reserved.ports[i] as number]));
    // Servers that run as another user must be able to reach their own folder.
    chmodSync(this.root, 0o711);
    const host = file.proxy ? PROXY_HOST : LOOPBACK;
    this.shared = new Map([['host', host], ...addressesOf(ports, host)]);
    const pd = file['pd-api'];
    this.pd = pd === undefined ? undefined : new PdApi(fillIn(pd, addressesOf(ports, LOOPBACK)));
    for (const { name, kind, settings } of serversIn(file))
      this.create(
        kind,
        settings.ports.map((port) => ports.get(`${name}.${port}`) as number),
      );
    this.network = file.proxy ? new ServerNetwork() : undefined;
  }

  static async of(file: ClusterFile, coverage?: CoverageFolder): Promise<ServerGroup> {
    if (file.proxy && process.platform !== 'linux')
      throw new UsageError('--target: the proxy works only on Linux: remove "proxy" from the file');
    return new ServerGroup(file, await reservePorts(portNames(file).length), coverage);
  }

  named(wanted: string): ServerProcess | undefined {
    return this.servers.find(({ name }) => name === wanted);
  }

  nodeAt(address: string): string | undefined {
    return this.servers.find((server) => server.hasAddress(address))?.name;
  }

  /** Creates its folder, and connects it to the network. */
  async prepare(server: ServerProcess): Promise<void> {
    const { name, kind, values } = server.setup;
    await server.prepare();
    server.events.on('launch', (pid) => this.network?.setProcess(name, pid));
    for (const port of kind.ports.filter((each) => each !== FAILPOINT_PORT)) {
      await this.network?.listen(name, Number(values.get(port))).catch(({ message }: Error) => {
        throw new UsageError(`--target: the proxy of ${name} did not start: ${message}`);
      });
    }
  }

  launch(server: ServerProcess): void {
    server.launch(this.servers.every(({ pid }) => pid === undefined));
  }

  async add(kind: string): Promise<ServerProcess> {
    const reserved = await reservePorts(this.kindNamed(kind).ports.length);
    this.reservations.push(reserved);
    const server = this.create(kind, reserved.ports);
    if (this.halting) server.retire();
    else await this.prepare(server);
    return server;
  }

  /** Ends the processes, and keeps their data. */
  halt(): Promise<void> {
    this.halting ??= this.endAll();
    return this.halting;
  }

  private async endAll(): Promise<void> {
    for (const server of this.servers) server.probe.stop();
    await Promise.all(this.servers.map((server) => server.saveCoverage(LAST_COVERAGE_MS)));
    for (const server of this.servers) server.retire();
    await Promise.all(this.servers.map((server) => server.untilExited()));
    await this.network?.close();
  }

  /** After `halt`. */
  async remove(): Promise<void> {
    await this.guard.end();
    for (const reserved of this.reservations) reserved.release();
  }

  private kindNamed(name: string): ServerKind {
    return this.file.servers[name] as ServerKind;
  }

  private create(kindName: string, ports: readonly number[]): ServerProcess {
    const { file, guard, servers } = this;
    const kind = this.kindNamed(kindName);
    const name = `${kindName}-${servers.filter(({ setup }) => setup.kind === kind).length}`;
    const folder = join(this.root, name);
    const own = kind.ports.map((port, i) => [port, String(ports[i])] as const);
    const sql = kind.ports.indexOf('sql');
    const server = new ServerProcess({
      name,
      kind,
      folder,
      values: new Map([['data', folder], ['name', name], ...own, ...this.shared]),
      port: ports[Math.max(0, sql)] as number,
      login: sql < 0 ? undefined : this.login,
      guard,
      coverage: kindName === 'tidb' ? this.coverage : undefined,
      component: targetKindOf(kindName),
      startTimeoutMs: (file['start-timeout'] ?? START_TIMEOUT_US) / 1000,
      hadOutageSince: (ms) => this.hadOutageSince(ms, name, NEEDS[targetKindOf(kindName)]),
    });
    servers.push(server);
    return server;
  }

  /** A fault of the network is an outage that no health probe sees. */
  private hadOutageSince(ms: number, except: string, components: readonly string[]): boolean {
    if (this.network?.hadFaultSince(ms - ELECTION_MS)) return true;
    return this.servers
      .filter(({ name, setup }) => name !== except && components.includes(setup.component))
      .some(({ probe }) =>
        probe.downtimes.some(
          ({ untilMs = Infinity }) => !probe.isStopped && untilMs + ELECTION_MS > ms,
        ),
      );
  }
}

/** `galera-0.group`, for each port of each server. */
function portNames(file: ClusterFile): string[] {
  return serversIn(file).flatMap(({ name, settings }) =>
    settings.ports.map((port) => `${name}.${port}`),
  );
}

/** `galera.group` → the addresses of all servers of that kind, `galera-0.group` → that of one. */
function addressesOf(ports: ReadonlyMap<string, number>, host: string): Map<string, string> {
  const addresses = new Map([...ports].map(([name, port]) => [name, `${host}:${port}`]));
  const kinds = groupBy(addresses, ([name]) => name.replace(/-\d+\./, '.'));
  for (const [kind, all] of kinds) addresses.set(kind, all.map(([, address]) => address).join());
  return addresses;
}
