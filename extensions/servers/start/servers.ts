import type { Uptime } from '../../../checker/contract/contract-checker.ts';
import type { Crash } from '../../../checker/contract/execution.ts';
import type { PlannedFault } from '../../../nemesis/faults/fault.ts';
import type { Target } from '../../../nemesis/faults/targets.ts';
import type { FaultSite } from '../../../nemesis/inject/index.ts';
import type { FaultPlan } from '../../../nemesis/plan/plan.ts';
import type { World } from '../../../runner/phases/world.ts';
import type { Address } from '../../../runner/settings/address.ts';
import type { HealthProbe } from '../connect/health-probe.ts';
import type { MysqlSource } from '../connect/mysql-source.ts';
import type { PdApi } from '../connect/pd-api.ts';
import type { Diagnosis } from '../fault/diagnosis.ts';
import type { ServerPoints } from '../fault/failpoints/server-points.ts';
import type { ServerLog } from '../logs/server-log.ts';
import type { ServerHistory } from '../logs/unplanned-exits.ts';
import type { CoverageFolder } from '../process/coverage-folder.ts';
import type { ServerProcess } from '../process/server-process.ts';
import type { ClusterKeeper } from './processes/cluster-keeper.ts';

/** The faults that the servers have to be ready for. */
export interface Intent {
  readonly plan: FaultPlan;
  /** The plan is only a sample: faults of the same kinds may last longer, as in a soak. */
  readonly isSample?: boolean;
}

/** How servers are opened. */
export interface Opening {
  /** The faults that may come; absent: any. */
  readonly plan?: FaultPlan | undefined;
  /** Where a failed start leaves the servers' logs; absent: in the temporary folder. */
  readonly out?: string | undefined;
  /** Only in a soak. */
  readonly keeper?: ClusterKeeper | undefined;
  /** Starts so many copies of a file's only server, for the jobs of a search; absent: 1. */
  readonly jobs?: number;
  /** Where the TiDB servers that are started leave their coverage. */
  readonly coverage?: CoverageFolder | undefined;
  /** Added to the message of a failed start. */
  readonly startAdvice?: string | undefined;
  say(text: string): void;
  /** Whether the user has interrupted the command. */
  stopping?(): boolean;
}

export interface ServersUptime extends Uptime {
  readonly crashes: readonly Crash[];
}

/** A SQL server that Wavetank has started. */
export interface OwnServer {
  readonly folder: string;
  readonly log: ServerLog;
  /** Its port named `status`, if it has one. */
  readonly statusPort: number | undefined;
  /**
   * Restarts it with these keys in TiDB's configuration, runs a statement, and resolves to whether
   * its data was deleted. From then on the caller must take its exits, and restart it after each.
   */
  restart(config: Readonly<Record<string, number>>, sql: string): Promise<boolean>;
  /** How it has exited without being killed, if it has since the last call. */
  takeExit(): string | undefined;
  /** The changed lines that it has run since the last call; undefined if that cannot be seen. */
  takeChangedLines(): readonly string[] | undefined;
}

/**
 * The real servers behind `--target`. Methods are listed in the order in which a run calls them.
 */
export interface Servers {
  /** Where clients connect. */
  readonly address: Address;
  /** Only if Wavetank has started them, and so has chosen it. */
  readonly password?: string;
  readonly nodes: readonly Target[];
  /** Whether they are copies of one server, which share no data. */
  readonly areSeparate?: boolean;
  /** The readers of their logs, if those are known without `--log`. */
  readonly logs?: readonly ServerLog[];
  readonly pd?: PdApi | undefined;
  /** Only of started TiDB nodes with failpoints. */
  readonly points?: ServerPoints | undefined;
  /** Only if Wavetank has started them. It includes those that faults add. */
  readonly processes?: readonly ServerProcess[];
  /** The node with an address that PD lists. */
  nodeAt?(address: string): string | undefined;
  /** One sample of each kind of fault that they support, for `wavetank preflight`. */
  sampleFaults?(): Promise<readonly PlannedFault[]>;
  /** Checks what a run needs of them, without changing anything. */
  inspect?(intent: Intent): Promise<readonly Diagnosis[]>;
  /** Takes control of them for a plan. Throws a `UsageError` if that is not possible. */
  prepare?(plan: FaultPlan): Promise<void>;
  /** The server at that position of the address, if Wavetank has started it. */
  own?(index: number): OwnServer;
  /** Starts a health probe for each node. */
  watch(source: MysqlSource): readonly HealthProbe[];
  /** Runs a fault's undo command while the fault is not active; resolves to its error, if any. */
  rehearseUndo?(fault: PlannedFault): Promise<string | undefined>;
  arm: FaultSite['arm'];
  drainLogs?: World['drainLogs'];
  /** Whether no server is left that could respond, now or later. */
  isGone(source: MysqlSource): boolean;
  /** Why Wavetank can no longer control or observe them, if that is so. */
  lostControl?(): string | undefined;
  /** Undoes the faults that are still active, so that the database can be cleaned up. */
  restore?(): Promise<void>;
  /** Instead of the next two: undoes what the run has set, so that another one may follow. */
  reset?(): Promise<void>;
  /** Ends the processes, and resolves to the folder with their data, which `stop` removes. */
  halt?(): Promise<string>;
  stop(): Promise<void>;
  /** After `stop`, looks for crashes since then in servers that go on running. Never rejects. */
  lookAgain?(): Promise<void>;
  /** Their crashes so far. Only those of started servers are complete before `stop`. */
  uptime?(history?: ServerHistory): ServersUptime;
}
