import { createHash, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { type AddressInfo, createServer, type Server, type Socket } from 'node:net';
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
import { drain } from '../../runner/run/run.ts';
import { SECOND_US } from '../../runner/settings/duration.ts';
import { UsageError } from '../../runner/settings/usage-error.ts';
import { type ClockOptions, LiveClock } from './live-clock.ts';

/** systemd starts a TiDB again after so long, as TiUP sets it up. */
const RESTART_US = 15 * SECOND_US;
/** The cluster tells the most that a node held in each stretch of this length. */
const STRETCH_US = 10 * SECOND_US;

/** A session whose requests make a live clock hurry. */
function hurrying(session: ProtocolSession, clock: LiveClock): ProtocolSession {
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

/** By then PD has a leader and the stores have told it of themselves. Virtual µs. */
const UP_US = 30 * SECOND_US;

/** A cluster that a port can be opened on. */
export interface ServedWorld {
  readonly cluster: SimulatedCluster;
  /** As `SELECT VERSION()` gives it. */
  readonly version: string;
  /** Memory of each TiDB node's machine that statements can have; absent: without end. */
  readonly machineBytes?: number;
  /** Pace of time while nothing is asked, and the listener to violated assertions. */
  readonly clock: Pick<ClockOptions, 'idle' | 'onViolation'>;
}

export interface ServeOptions {
  /** Makes the world, once the port is ours. */
  readonly world: () => Promise<ServedWorld>;
  /** 0: any that is free. */
  readonly port: number;
  readonly host: string;
  readonly account: Account;
  /** Virtual time that a request may use up at once, µs. */
  readonly hurryUs: number;
  readonly log: (node: string, line: string) => void;
  /** Told of events of the machines, for people. */
  readonly say: (message: string) => void;
  /** Takes the records of the nodes' alarms. */
  readonly record: RecordSink;
}

/**
 * Opens a port on a cluster. Throws a `UsageError` when the port cannot be had; connections made
 * before there is a world are refused.
 *
 * There is one port, and connections go to the living TiDB nodes in turn, as they would behind a
 * load balancer. A node that dies takes its connections with it.
 */
export async function serve(options: ServeOptions): Promise<Serving> {
  const server = createServer({ noDelay: true });
  const turnAway = (socket: Socket): void => void socket.destroy();
  server.on('connection', turnAway);
  const { port, host } = options;
  await once(server.listen(port, host), 'listening').catch((error: NodeJS.ErrnoException) => {
    const why = error.code === 'EADDRINUSE' ? 'the port is in use' : (error.code ?? error.message);
    throw new UsageError(`--port: cannot listen on ${host}:${port}: ${why}`);
  });
  try {
    const world = await options.world();
    server.off('connection', turnAway);
    return new Serving(options, world, server);
  } catch (error) {
    server.close();
    throw error;
  }
}

/** A new cluster with its nodes up, whose time goes on. */
export async function liveWorld(options: Omit<ClusterOptions, 'drain'>): Promise<ServedWorld> {
  const cluster = createCluster({ ...options, drain });
  await comeUp(cluster);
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
  /** Rejects when the world breaks; resolves after `stop`. */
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
    const onStep = (): void => this.lookAround();
    this.clock = new LiveClock(world.cluster, { ...world.clock, hurryUs, onStep });
    server.on('connection', (socket) => void this.accept(socket));
    this.ended = this.clock.run();
  }

  /** Lets virtual time pass while a request is pending, even in a paused cluster. */
  during<T>(request: Promise<T>): Promise<T> {
    return this.clock.during(request);
  }

  /** Closes every connection and the port. Rejects when the world is broken. */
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

  /** After every step: logs and records go out, and connections of dead nodes are closed. */
  private lookAround(): void {
    this.killOversized();
    this.cluster.drainLogs(this.options.log);
    this.cluster.drainRecords(this.options.record);
    for (const [wire, node] of this.clients) if (!this.cluster.isAlive(node.id)) wire.close();
  }

  /**
   * The kernel kills a TiDB node that holds more than its machine has. Only a version, or a
   * setting, without a limit of the server comes so far.
   */
  private killOversized(): void {
    const { cluster, machineBytes = Number.POSITIVE_INFINITY } = this.world;
    const nowUs = cluster.nowUs();
    const nodes = cluster.nodes().filter(({ kind, alive }) => kind === 'tidb' && alive);
    for (const { node, fromUs, consumed } of cluster.memory().levels.slice(-nodes.length)) {
      const id = nodes.find(({ name }) => name === node)?.id;
      if (id === undefined || consumed <= machineBytes || fromUs + STRETCH_US <= nowUs) continue;
      cluster.kill(id);
      cluster.at(nowUs + RESTART_US, () => cluster.restart(id));
      const end = `killed, restarts in ${RESTART_US / SECOND_US} s`;
      this.options.say(`${node} exceeded the memory of its machine: ${end}`);
    }
  }

  private async accept(socket: Socket): Promise<void> {
    this.sockets.add(socket);
    socket.on('close', () => this.sockets.delete(socket));
    // A peer that vanishes is no news: 'close' follows.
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
    const backend = new SessionBackend(hurrying(session, this.clock), (error) => {
      throw error;
    });
    // Some clients read it as ASCII that a zero ends.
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

  /** The next living TiDB node, in turn. */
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

/** Lets the nodes find each other. */
async function comeUp(cluster: SimulatedCluster): Promise<void> {
  await cluster.advanceTo(UP_US);
  const asked = cluster.source.connect().then(async (session) => {
    await session.execute('BEGIN; ROLLBACK');
    session.close();
  });
  // Its error is thrown below.
  asked.catch(() => {});
  await cluster.advanceTo(cluster.nowUs() + UP_US);
  await asked;
}
