import { loadExtension } from '../../extensions.ts';
import type { LogLine } from '../../reports/model/run-report.ts';
import type { Observer, PhasesInput, PhasesResult } from '../phases/input-and-result.ts';
import { runPhasesOnNode } from '../phases/run-phases-on-node.ts';
import type { RunOptions } from '../settings/options.ts';
import { targetOf } from '../settings/target.ts';
import { writePlan } from '../settings/write-yaml.ts';
import { assemble } from '../simulation/assemble.ts';
import { FILES, type RunFolder } from '../store/run-folder.ts';
import { drain } from './drain.ts';
import { type ExplainFailure, explainByReplay } from './explain-failure.ts';
import type { Loaded } from './load-definitions.ts';
import type { TimeLimit } from './time-limit.ts';

/** Saves the new result of a valid run whose servers have failed afterwards, with their logs. */
export type SaveLate = (result: PhasesResult, lines: readonly LogLine[]) => Promise<void>;

export interface OpenRun {
  readonly input: PhasesInput;
  /** With the choices that depend on real servers. */
  readonly options: RunOptions;
  /** Runs the phases. However they end, the cluster is stopped. */
  execute(saveLate: SaveLate): Promise<PhasesResult>;
  readonly explain: ExplainFailure;
  /** Present if the run has a base. */
  readonly compare?: CompareWithBase;
}

export interface CompareRequest {
  readonly options: RunOptions;
  say(text: string): void;
  readonly timeLimit: TimeLimit | undefined;
  /** Whether the user has interrupted it, or the time limit has cut it off. */
  stopping(): boolean;
  /** Saves the result that stands if the comparison never ends. */
  save(result: PhasesResult): Promise<void>;
}

/** Repeats the violations of a result on its base, and returns the result with their labels. */
export type CompareWithBase = (
  result: PhasesResult,
  request: CompareRequest,
) => Promise<PhasesResult>;

export interface RunPlacement {
  readonly out: string;
  /** Waits for real servers to become available, and restores them afterwards. */
  readonly isUnattended?: boolean;
  /** Repeats another run for its comparison with a base, and is not compared itself. */
  readonly isRepetition?: boolean;
  /** Lets the run use the local cluster of the one before it. */
  readonly keeper?: KeptCluster;
}

/** Builds or starts the cluster of a run. */
export type OpenCluster = (
  loaded: Loaded,
  folder: RunFolder,
  observer: Observer,
  placement: RunPlacement,
) => Promise<OpenRun>;

/** The real servers that a worker keeps from one seed of a soak to the next. */
export interface KeptCluster {
  readonly open: OpenCluster;
  /** Resolves to whether the cluster has failed since its last seed. */
  close(): Promise<boolean>;
}

/** Builds or starts the cluster of a run. If that fails, the run's folder is removed. */
export const openRun: OpenCluster = async (loaded, folder, observer, placement) => {
  const { options, kind } = loaded;
  try {
    if (targetOf(options).isSimulated) {
      const input = assemble(options, observer, drain, kind);
      return { input, options, execute: () => execute(input, folder), explain: explainByReplay };
    }
    const open = placement.keeper?.open ?? (await loadExtension('serverRuns')).openOnServers;
    return await open(loaded, folder, observer, placement);
  } catch (error) {
    folder.discard();
    throw error;
  }
};

/** @param saveSetup writes what the run's folder needs besides the plan */
export async function execute(
  input: PhasesInput,
  folder: RunFolder,
  saveSetup?: () => void,
): Promise<PhasesResult> {
  try {
    folder.write(FILES.plan, writePlan(input.plan));
    saveSetup?.();
    return await runPhasesOnNode(input);
  } catch (error) {
    await input.cluster.stop();
    throw error;
  }
}
