/**
 * This folder is the simulator's side of a running application: the simulated machine, the
 * processes of its instances, their event loop and their sockets. `../child/` is the side that runs
 * inside each real child process.
 */
import type { CaseRandom } from '../../../cases/shared/case-definition.ts';
import type { Profile } from '../../../cluster/shared/profiles.ts';
import type { SimulatedCluster } from '../../../cluster/surface.ts';
import type { LogLine } from '../../../reports/model/run-report.ts';
import type { DatabaseConnection } from '../sql/database-connection.ts';
import type { Activity, AppStatement } from '../sql/statement.ts';
import { EventLoop } from './event-loop.ts';
import type { Child, SimulatedProcess } from './process.ts';
import type { ProcessKernel } from './process-kernel.ts';

/** Random draws whose call sites are kept, to explain a run that does not repeat. */
const DRAWS_KEPT = 64;
/** Calls that are kept for the same purpose. */
const CALLS_KEPT = 20_000;
const WATCH_US = 100_000;

/** Receives everything that the checks of an application need to know. */
export interface MachineObserver {
  /** @param begin the first statement of the transaction that is open on its connection */
  statement(statement: AppStatement, begin: AppStatement | undefined): void;
  /** The cluster has returned an error, which may be a refusal of the simulator. */
  failed(sql: string, error: unknown): void;
  unrepeatable(cause: string): void;
  /** A process has asked for an address or a program that the simulation does not have. */
  refused(what: string): void;
  /** No TiDB node has accepted a connection. */
  notConnected(attempt: AppStatement): void;
}

/** A stub server for an external host. */
export interface StubServer {
  readonly kernel: ProcessKernel;
  readonly port: number;
}

/** A call whose result or arguments the seed does not decide. */
export interface ObservedCall {
  readonly atUs: number;
  readonly instance: string;
  /** The call with its source line. Formatting a stack is slow, so it is done on demand. */
  describe(): string;
  readonly data: string;
}

/** The machine that runs the processes of an application, in one run. */
export class Machine {
  readonly loop: EventLoop;
  /** Decides how a lost connection ends. */
  readonly resets: CaseRandom;
  /** The open ones, in the order in which they were opened. */
  readonly connections = new Set<DatabaseConnection>();
  /** By host name. */
  readonly stubs = new Map<string, StubServer>();
  /** The databases that connections have named when they logged in. */
  readonly databases = new Set<string>();
  /** The requests of clients, and the background work that calls stubs, by `RequestId`. */
  readonly requests: Activity[] = [];
  /** The real processes that are running. */
  readonly children = new Set<Child>();
  readonly draws: Error[] = [];
  readonly calls: ObservedCall[] = [];
  /** Number of connections that the load balancer has assigned. */
  balanced = 0;
  /** Number of processes so far. */
  lives = 0;
  /** Number of real processes so far. */
  started = 0;
  private logLines: LogLine[] = [];

  constructor(
    readonly cluster: SimulatedCluster,
    readonly profile: Profile,
    readonly random: (label: string) => CaseRandom,
    readonly observer: MachineObserver,
  ) {
    this.loop = new EventLoop(cluster);
    this.resets = random('app/resets');
  }

  connectionsOf(process: SimulatedProcess | undefined): DatabaseConnection[] {
    return [...this.connections].filter((connection) => connection.process === process);
  }

  /** Drivers would time out while a new cluster elects its leaders. */
  async awaitLeaders(): Promise<void> {
    const session = await this.cluster.source.connect();
    await session.execute('BEGIN; ROLLBACK');
    session.close();
  }

  /** From now on, also an idle connection learns that its node has died. */
  watchNodes(): void {
    const { cluster } = this;
    if (this.loop.isStopped) return;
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

  noteCall(instance: string, describe: () => string, data: string): void {
    if (this.calls.length >= CALLS_KEPT) return;
    this.calls.push({ atUs: this.cluster.nowUs(), instance, describe, data });
  }

  log(node: string, line: string): void {
    this.logLines.push({ atUs: this.cluster.nowUs(), node, line });
  }

  /** The output since the last call. */
  takeLogs(): LogLine[] {
    const lines = this.logLines;
    this.logLines = [];
    return lines;
  }

  /** No code of the application runs after this. Its sessions stay open, for `serve --at`. */
  stop(): void {
    this.loop.stop();
    for (const child of this.children) child.kill();
  }
}
