import type { Server } from 'node:net';
import type { CaseRandom } from '../../cases/case-definition.ts';
import type { Profile } from '../../cluster/shared/profiles.ts';
import { hashText } from '../../cluster/sim/rng.ts';
import { EVENT_HARNESS } from '../../cluster/sim/scheduler.ts';
import type { SimulatedCluster } from '../../cluster/surface.ts';
import type { LogLine } from '../../reports/model/run-report.ts';
import type { DatabaseConnection } from '../sql/database-connection.ts';
import type { Statement } from '../sql/statement.ts';
import { EventLoop } from './event-loop.ts';
import type { SimulatedProcess } from './process.ts';
import { RealWork } from './real-work.ts';

/** Random draws whose call sites are kept, to explain a run that does not repeat. */
const DRAWS_KEPT = 64;
const WATCH_US = 100_000;

/** Receives everything that the checks of an application need to know. */
export interface MachineObserver {
  /** @param begin the first statement of the transaction that is open on its connection */
  statement(statement: Statement, begin: Statement | undefined): void;
  /** The cluster has returned an error, which may be a refusal of the simulator. */
  failed(sql: string, error: unknown): void;
  unrepeatable(cause: string): void;
  /** A process tried to connect to an address that the simulation does not have. */
  unreachable(address: string): void;
}

/** A stub server for an external host. */
export interface StubServer {
  readonly process: SimulatedProcess;
  readonly server: Server;
}

/** The machine that runs the processes of an application, in one run. */
export class Machine {
  isStopped = false;
  readonly realWork = new RealWork();
  readonly loop: EventLoop;
  /** Decides how a lost connection ends. */
  readonly resets: CaseRandom;
  /** The open ones, in the order in which they were opened. */
  readonly connections = new Set<DatabaseConnection>();
  /** By host name. */
  readonly stubs = new Map<string, StubServer>();
  readonly draws: Error[] = [];
  /** Number of connections that the load balancer has assigned. */
  balanced = 0;
  /** Number of processes so far. */
  lives = 0;
  private logLines: LogLine[] = [];

  constructor(
    readonly cluster: SimulatedCluster,
    readonly profile: Profile,
    readonly random: (label: string) => CaseRandom,
    readonly observer: MachineObserver,
  ) {
    this.loop = new EventLoop(cluster, this.realWork);
    this.resets = random('app/resets');
  }

  connectionsOf(process: SimulatedProcess | undefined): DatabaseConnection[] {
    return [...this.connections].filter((connection) => connection.process === process);
  }

  /** From now on, also an idle connection learns that its node has died. */
  watchNodes(): void {
    const { cluster } = this;
    if (this.isStopped) return;
    for (const connection of this.connections) {
      const { session } = connection;
      if (session === undefined || cluster.isAlive(session.node.id)) continue;
      session.isLost = true;
      connection.close();
    }
    cluster.at(cluster.nowUs() + WATCH_US, () => this.watchNodes());
  }

  noteRandomDraw(): void {
    if (this.draws.length < DRAWS_KEPT) this.draws.push(new Error());
  }

  log(node: string, text: string): void {
    const atUs = this.cluster.nowUs();
    for (const line of text.split('\n')) this.logLines.push({ atUs, node, line });
  }

  /** The console output since the last call. */
  takeLogs(): LogLine[] {
    const lines = this.logLines;
    this.logLines = [];
    return lines;
  }

  /** No code of the application runs after this. Its sessions stay open, for `serve --at`. */
  stop(): void {
    this.isStopped = true;
    this.loop.timers.discardAll();
    this.realWork.stop();
  }
}

/** Adds data that the cluster never hashes, such as the values of a prepared statement. */
export function addToTrace(cluster: SimulatedCluster, data: string): void {
  const { trace } = cluster.world.scheduler;
  trace.add(cluster.nowUs(), EVENT_HARNESS, cluster.clientId, hashText(data));
}
