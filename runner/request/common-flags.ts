import type { RawFlags } from './parse-flags.ts';
import type { RunLengthFlags } from './run-length-flags.ts';

export interface OutputFlags {
  readonly json?: true;
  readonly quiet?: true;
  /** Print all statistics, not only the verdict and its cause. */
  readonly verbose?: true;
  /** Treat the end of standard input as an interrupt, so that a child stops with its parent. */
  readonly tied?: true;
}

/** Flags of `run` and `plan`: the unparsed settings, and a few others. */
export type RunCommandFlags = RawFlags &
  RunLengthFlags &
  OutputFlags & {
    /** `false`: read no configuration file, not even the default one. */
    readonly config?: string | false;
    readonly plan?: string;
    readonly nemesis?: string;
    readonly scenario?: string;
  };
