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
  /** Its folder, as a word of a shell command. */
  readonly quotedFolder: string;
  /** The command that runs all of it again. */
  readonly command: string;
}
