/**
 * A *scenario* is a name and the settings of a run, as a project is in Playwright. Its `matrix`
 * multiplies it into *combinations*, as in GitHub Actions.
 *
 *     keys at the top of the file  <  the scenario's keys  <  its matrix values  <  flags
 *
 * `config.ts` reads the file, and `combinations.ts` applies that order.
 */

import type { SettingName, Settings } from '../settings/settings.ts';
import type { WrittenPlan } from '../settings/written-plan.ts';
import type { KeptLoad } from './kept-load.ts';

/** What a block of the file, or a value of a matrix, says about a run. */
export interface RunKeys {
  readonly case?: string;
  readonly settings: Settings;
  /** Reads the plan, which a command that injects no faults never does. */
  readonly plan?: () => WrittenPlan;
}

export interface FileSettings extends RunKeys {
  readonly scenarios?: readonly Scenario[];
  /** Present if the `init` of an earlier release wrote the file, with a line for each default. */
  readonly statesDefaults?: true;
}

/** How long a soak runs a scenario, and what it tolerates. */
export interface ScenarioLimits {
  /** The number of seeds of each combination. */
  readonly runs?: number | undefined;
  /** The wall time of all combinations together, in ms. */
  readonly forMs?: number | undefined;
  /** The percentage of unknown seeds that it tolerates. */
  readonly maxUnknown?: number | undefined;
}

/** What `shrink --keep` records of the failure that a scenario repeats. */
export interface KeptFailure {
  /** The check that failed. */
  readonly failure: string;
  /** With another version, the same seed may no longer meet the failure. Real servers have none. */
  readonly traceVersion: number | undefined;
  /** A run with less is unknown. */
  readonly load: KeptLoad;
}

export interface Scenario extends RunKeys, ScenarioLimits {
  readonly name: string;
  readonly matrix: readonly MatrixAxis[];
  /** Present if it is exactly one run, which takes no setting from the top of the file. */
  readonly kept?: KeptFailure;
  /** `file:line:column path: message`, at a setting if the scenario has it, or else at its name. */
  locate(message: string, setting?: SettingName): string;
}

export interface MatrixAxis {
  /** As in the file: `memory.quota`. */
  readonly key: string;
  readonly setting: SettingName | 'case';
  readonly values: readonly (RunKeys & { readonly text: string })[];
}

/** The limit of a file. GitHub has the same for one matrix. */
export const MAX_COMBINATIONS = 256;
