/** What an extension can add to the core: whole commands, and parts of the core's commands. */

import type { Command } from 'commander';
import type { Topology } from '../nemesis/faults/targets.ts';
import type { Bisection } from '../reports/bug-report/bisect-commands.ts';
import type { OutputFlags } from '../runner/request/common-flags.ts';
import type { OutFlags } from '../runner/request/resolve.ts';
import type { KeptCluster, OpenCluster } from '../runner/run/open-run.ts';
import type { RunOptions, ServerOptions } from '../runner/settings/options.ts';
import type { Settings } from '../runner/settings/settings.ts';
import type { WrittenPlan } from '../runner/settings/written-plan.ts';
import type { SeedRunner } from '../runner/soak/execution/run-seed.ts';
import type { SoakRecord } from '../runner/soak/folder/soak-record.ts';
import type { OptionsOnServers } from '../runner/soak/generate-run.ts';
import type { Swarm } from '../runner/soak/swarm.ts';
import type { CommandGroup, HelpPage } from './help/help-pages.ts';
import type { ReproduceFlags } from './reproduce/reproduce-options.ts';
import type { ConfirmFlags } from './shared/confirm.ts';
import type { KeepFinding, SavedFindings } from './shared/saved-findings.ts';
import type { SoakStart } from './soak/restrict-swarm.ts';
import type { WorkerFlags } from './worker/worker-options.ts';

/** An entry of the table in `extensions.ts`. */
export interface Extension {
  /** The other extensions that its code and its tests may import. */
  readonly uses?: readonly string[];
  readonly provides?: {
    readonly [Point in keyof ExtensionPoints]?: () => Promise<ExtensionPoints[Point]>;
  };
  readonly commands?: readonly ExtensionCommand[];
}

/** Given its arguments and its flags, a command resolves with the exit code. */
export type Action = (...given: never[]) => Promise<number>;

/** The table has the line of a command in the overview, so that `--help` loads no extension. */
export interface ExtensionCommand {
  readonly name: string;
  readonly group: CommandGroup;
  readonly summary: string;
  options(): Promise<CommandOptions>;
  action(): Promise<Action>;
}

/** The module that declares the arguments, the flags and the help page of a command. */
export interface CommandOptions {
  declareCommand(command: Command): Command;
  readonly HELP_PAGE: Omit<HelpPage, 'summary'>;
}

/** The modules that `loadExtension` can load. Functions that end a command return its exit code. */
export interface ExtensionPoints {
  /** Answers questions about a `--target` that only its file, binaries or API server can answer. */
  readonly serverTargets: {
    withNodes(options: RunOptions): RunOptions;
    /** Throws a `UsageError` for a chosen setting or fault that needs a missing PD or TiKV. */
    rejectMissingStorage(
      options: RunOptions,
      chosen: Settings,
      plan: WrittenPlan | undefined,
    ): void;
    discoverNodes(options: RunOptions): Promise<Topology | undefined>;
    isDisposable(options: ServerOptions): boolean;
    /** Returns a function that says why a nemesis cannot run on the target, if it cannot. */
    nemesisProblems(options: RunOptions): (nemesis: string) => string | undefined;
  };
  /** `run --target`. */
  readonly serverRuns: {
    readonly openOnServers: OpenCluster;
    keepCluster(): KeptCluster;
  };
  /** `soak --target`. */
  readonly serverSoaks: {
    supportedByServers(swarm: Swarm, start: SoakStart): Promise<Swarm>;
    readonly onTarget: OptionsOnServers;
    /** The paths of the files that make up the servers under test, by name. */
    programsOf(pins: Swarm['pins']): Record<string, string>;
    /** Heals the faults that killed workers have left on servers that outlive the soak. */
    undoLeftovers(say: (text: string) => void): Promise<unknown>;
  };
  /** `replay` and `shrink` of the findings of real servers. */
  readonly serverFindings: {
    replayFindings(saved: SavedFindings, flags: OutputFlags & ConfirmFlags): Promise<number>;
    bisectFinding(
      folder: string | undefined,
      flags: OutputFlags & ConfirmFlags & OutFlags,
      sought: Bisection,
    ): Promise<number>;
    shrinkFindings(
      saved: SavedFindings,
      flags: OutputFlags & ConfirmFlags,
      budgetMs: number | undefined,
      keep: KeepFinding | undefined,
    ): Promise<number>;
  };
  /** `reproduce --target`. */
  readonly serverReproduction: {
    reproduceOnTarget(issue: string, where: ServerOptions, flags: ReproduceFlags): Promise<number>;
  };
  /** `soak --queue`. `jobs` is the number of seeds that the runner is given at a time. */
  readonly queuedSoaks: {
    openQueue(
      url: string,
      record: SoakRecord,
      say: (text: string) => void,
    ): Promise<{ readonly runner: SeedRunner; readonly jobs: number }>;
  };
  /** `worker --queue`. */
  readonly queueWorker: {
    takeFrom(url: string, flags: WorkerFlags): Promise<number>;
  };
}
