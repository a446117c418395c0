/** What `run.ts` needs from the simulation or from real servers. */

import type { LogLine } from '../../reports/model/run-report.ts';
import type { Observer, PhasesInput, PhasesResult } from '../phases/input-and-result.ts';
import type { RunOptions } from '../settings/options.ts';
import type { RunFolder } from '../store/run-folder.ts';
import type { ExplainFailure } from './explain-failure.ts';
import type { Loaded } from './load-definitions.ts';
import type { TimeLimit } from './time-limit.ts';

/** Saves the new result of a valid run whose servers have failed afterwards, with their logs. */
export type SaveLate = (result: PhasesResult, lines: readonly LogLine[]) => Promise<void>;

export interface OpenRun {
  readonly input: PhasesInput;
  /** With the choices that depend on real servers. */
  readonly options: RunOptions;
  /** Writes what the run's folder needs besides the plan. */
  saveSetup?(): void;
  /** Stops the cluster if the phases have thrown. Otherwise they stop it themselves. */
  abandon(): Promise<void> | void;
  /** Keeps real servers for the next seed, or their data for the user. */
  release?(result: PhasesResult, saveLate: SaveLate): Promise<PhasesResult>;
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
