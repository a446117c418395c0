import type { ComparedBuilds } from './base-comparison.ts';

/** The run or sweep that has made a finding. */
export interface FindingOrigin {
  /** `TiDB v8.5.0`. */
  readonly version: string;
  /** The output of `tidb_version()`; empty if it is not known. */
  readonly build: string;
  /** Present for a run of the simulated cluster, whose findings are no defects of TiDB. */
  readonly isSimulated?: true;
  /** Present for a sweep of `quota`, which has no trace to replay. */
  readonly isSweep?: true;
  /** Present if it ran a user's SQL, whose values are only in the scripts of new findings. */
  readonly isRedacted?: true;
  /** Present for a run with `--base`. */
  readonly builds?: ComparedBuilds;
  /** Its folder, as a word of a shell command. */
  readonly quotedFolder: string;
  /** The same as an absolute path, for a command in another folder; only with `--base`. */
  readonly absoluteFolder?: string;
  /** The command that runs all of it again. */
  readonly command: string;
}
