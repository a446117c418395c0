/**
 * Connects `cluster/wire/` to TCP, and distributes the connections over the live TiDB nodes as a
 * load balancer would. With `--at`, the command first replays a saved run up to that time, and then
 * pauses the run's own clients.
 */
import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
import { formatBytes } from '../../base/full-size.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { UsageError } from '../../base/usage-error.ts';
import { createCluster } from '../../cluster/cluster.ts';
import { costsAtScale } from '../../cluster/shared/costs.ts';
import { ConnectionLost } from '../../cluster/shared/errors.ts';
import { serverVersion } from '../../cluster/shared/profiles.ts';
import type { ProtocolSession } from '../../cluster/shared/session.ts';
import type { ClusterOptions, NodeInfo, SimulatedCluster } from '../../cluster/surface.ts';
import type { RecordSink } from '../../cluster/tidb/index.ts';
import {
  type Account,
  NONCE_LENGTH,
  SessionBackend,
  WireConnection,
} from '../../cluster/wire/index.ts';
import { drain } from '../../runner/run/drain.ts';
import { type ClockOptions, LiveClock } from './live-clock.ts';

/** The delay after which systemd restarts TiDB, as TiUP configures it. */
const RESTART_US = 15 * SECOND_US;
/** The cluster reports each node's peak memory for intervals of this length. */
const INTERVAL_US = 10 * SECOND_US;

/** A session whose requests fast-forward a live clock. */
function fastForwarding(session: ProtocolSession, clock: LiveClock): ProtocolSession {
  return {
    id: session.id,
    get state() {
      return session.state;
    },
    execute: (sql, params) => clock.during(session.execute(sql, params)),
    executeSingle: (sql) => clock.during(session.executeSingle(sql)),
    prepare: (sql) => clock.during(session.prepare(sql)),
    reset: () => clock.during(session.reset()),
    close: () => session.close(),
  };
}

/** By this time PD has a leader and the stores have registered. Virtual µs. */
const UP_US = 30 * SECOND_US;

/** A cluster that a port can be opened on. */
export interface ServedWorld {
  readonly cluster: SimulatedCluster;
  /** As `SELECT VERSION()` gives it. */
  readonly version: string;
  /** Memory of each TiDB node's machine that is available to statements; absent: unlimited. */
  readonly machineBytes?: number;
  /** Behaviour of time between requests, and the listener for invariant violations. */
  readonly clock: Pick<ClockOptions, 'idle' | 'onViolation'>;
}

export interface ServeOptions {
  /** Creates the cluster; called once the port is bound. */
  readonly world: () => Promise<ServedWorld>;
  /** 0: any free port. */
  readonly port: number;
  readonly host: string;
  readonly account: Account;
  /** Virtual time that a request may fast-forward, µs. */
  readonly hurryUs: number;
  readonly log: (node: string, line: string) => void;
  /** Called with messages for the user, such as an OOM kill. */
  readonly say: (message: string) => void;
  /** Receives the records of the nodes' memory alarms. */
  readonly record: RecordSink;
}

/**
 * Opens a port on a cluster. Throws a `UsageError` if it cannot listen there. Connections
 * are refused until the cluster is ready.
 *
 * There is one port, and connections go to the live TiDB nodes in turn, as they would behind a
 * load balancer. A node that dies takes its connections with it.
 */
export async function serve(options: ServeOptions): Promise<Serving> {
  const server = createServer({ noDelay: true });
  const refuse = (socket: Socket): void => void socket.destroy();
  server.on('connection', refuse);
  const { port, host } = options;
  await once(server.listen(port, host), 'listening').catch((error: NodeJS.ErrnoException) => {
    const why = error.code === 'EADDRINUSE' ? 'the port is in use' : (error.code ?? error.message);
    throw new UsageError(`--port: cannot listen on ${host}:${port}: ${why}`);
  });
  try {
    const world = await options.world();
    server.off('connection', refuse);
    return new Serving(options, world, server);
  } catch (error) {
    server.close();
    throw error;
  }
}

/** A new cluster with its nodes up, whose time follows the wall clock. */
export async function liveWorld(options: Omit<ClusterOptions, 'drain'>): Promise<ServedWorld> {
  const cluster = createCluster({ ...options, drain });
  await waitUntilReady(cluster);
  const { memoryBytes, idleHeapBytes } = costsAtScale(options.scaleDenominator);
  const machineBytes = memoryBytes - idleHeapBytes;
  const version = serverVersion(options.profile);
  return { cluster, version, machineBytes, clock: { idle: 'passes' } };
}

const DIGESTS = {
  sha1: (bytes: Uint8Array) => new Uint8Array(createHash('sha1').update(bytes).digest()),
  sha256: (bytes: Uint8Array) => new Uint8Array(createHash('sha256').update(bytes).digest()),
};

/** A cluster behind a port. */
export class Serving {
  readonly port: number;
  readonly version: string;
  readonly cluster: SimulatedCluster;
  /** Rejects if the simulation fails; resolves after `stop`. */
  readonly ended: Promise<void>;
  private readonly clock: LiveClock;
  private readonly startedMs = performance.now();
  private readonly clients = new Map<WireConnection, NodeInfo>();
  private readonly sockets = new Set<Socket>();
  private turn = 0;
  private accepted = 0;

  constructor(
    private readonly options: ServeOptions,
    private readonly world: ServedWorld,
    private readonly server: Server,
  ) {
    this.cluster = world.cluster;
    this.version = world.version;
    this.port = (server.address() as AddressInfo).port;
    const { hurryUs } = options;
    const onStep = (): void => this.afterStep();
    this.clock = new LiveClock(world.cluster, { ...world.clock, hurryUs, onStep });
    server.on('connection', (socket) => void this.accept(socket));
    this.ended = this.clock.run();
  }

  /** Lets virtual time pass while a request is pending, even in a paused cluster. */
  during<T>(request: Promise<T>): Promise<T> {
    return this.clock.during(request);
  }

  /** Closes every connection and the port. Rejects if the simulation has failed. */
  async stop(): Promise<void> {
    this.clock.stop();
    try {
      await this.ended;
    } finally {
      const closed = new Promise((resolve) => this.server.close(resolve));
      for (const socket of this.sockets) socket.destroy();
      await closed;
      this.cluster.stop();
    }
  }

  /** After every step: writes logs and records, and closes the connections of dead nodes. */
  private afterStep(): void {
    this.killOversized();
    this.cluster.drainLogs(this.options.log);
    this.cluster.drainRecords(this.options.record);
    for (const [wire, node] of this.clients) if (!this.cluster.isAlive(node.id)) wire.close();
  }

  /**
   * The kernel kills a TiDB node that uses more memory than its machine has. That happens only
   * without a server memory limit.
   */
  private killOversized(): void {
    const { cluster, machineBytes = Number.POSITIVE_INFINITY } = this.world;
    const nowUs = cluster.nowUs();
    const nodes = cluster.nodes().filter(({ kind, alive }) => kind === 'tidb' && alive);
    for (const { node, fromUs, consumed } of cluster.memory().levels.slice(-nodes.length)) {
      const id = nodes.find(({ name }) => name === node)?.id;
      if (id === undefined || consumed <= machineBytes || fromUs + INTERVAL_US <= nowUs) continue;
      cluster.kill(id);
      cluster.at(nowUs + RESTART_US, () => cluster.restart(id));
      const end = `killed, restarts in ${RESTART_US / SECOND_US} s`;
      this.options.say(
        `${node} exceeded the ${formatBytes(machineBytes)} free on its machine: ${end}`,
      );
    }
  }

  private async accept(socket: Socket): Promise<void> {
    this.sockets.add(socket);
    socket.on('close', () => this.sockets.delete(socket));
    // A socket error needs no handling: 'close' follows.
    socket.on('error', () => {});
    try {
      await this.attach(socket);
    } catch (error) {
      socket.destroy();
      if (!(error instanceof ConnectionLost)) throw error;
    }
  }

  private async attach(socket: Socket): Promise<void> {
    const { index, node } = this.nextNode();
    const { account } = this.options;
    const { remoteAddress: peerHost = 'localhost', remotePort = 0 } = socket;
    const peer = { user: account.user, address: `${peerHost}:${remotePort}` };
    const session = await this.clock.during(this.cluster.source.connect(index, peer));
    this.accepted++;
    const backend = new SessionBackend(fastForwarding(session, this.clock), (error) => {
      throw error;
    });
    // Some clients read it as zero-terminated ASCII.
    const nonce = new Uint8Array(randomBytes(NONCE_LENGTH)).map((byte) => (byte % 127) + 1);
    const statistics = (): string => {
      const seconds = Math.floor((performance.now() - this.startedMs) / 1000);
      return `Uptime: ${seconds}  Threads: ${this.clients.size}  Connections: ${this.accepted}`;
    };
    const { version } = this;
    const wire = new WireConnection(
      { version, connectionId: session.id, nonce, account, digests: DIGESTS, peerHost, statistics },
      backend,
      { send: (bytes) => socket.write(bytes), end: () => socket.destroySoon() },
    );
    if (socket.destroyed) return wire.close();
    this.clients.set(wire, node);
    socket.on('data', (bytes: Buffer) => wire.receive(new Uint8Array(bytes)));
    socket.on('drain', () => wire.drained());
    socket.on('close', () => {
      this.clients.delete(wire);
      wire.close();
    });
    wire.open();
  }

  /** The next live TiDB node, in turn. */
  private nextNode(): { index: number; node: NodeInfo } {
    const nodes = this.cluster.nodes().filter(({ kind }) => kind === 'tidb');
    for (let i = 0; i < nodes.length; i++) {
      const index = this.turn++ % nodes.length;
      const node = nodes[index];
      if (node?.alive === true) return { index, node };
    }
    throw new ConnectionLost('no TiDB node is up');
  }
}

/** Runs the cluster until it serves a transaction. */
async function waitUntilReady(cluster: SimulatedCluster): Promise<void> {
  await cluster.advanceTo(UP_US);
  const probe = cluster.source.connect().then(async (session) => {
    await session.execute('BEGIN; ROLLBACK');
    session.close();
  });
  // Its error is thrown below.
  probe.catch(() => {});
  await cluster.advanceTo(cluster.nowUs() + UP_US);
  await probe;
}
