import type { ChangeCoverage } from './change-coverage.ts';

/** A `tidb-server`, as its `-V` describes it. */
export interface TestedBuild {
  /** The absolute path of the binary. */
  readonly path: string;
  /** Such as `v8.5.3`; absent if it reports none. */
  readonly version?: string;
  /** The hash of its commit; absent if it reports none. */
  readonly commit?: string;
  /** The URL of the repository that has this commit, if a clone does not, as for a pull request. */
  readonly fetchFrom?: string;
}

/** The two builds of a run with `--base`. */
export interface ComparedBuilds {
  /** The build under test. */
  readonly build: TestedBuild;
  /** The build that `--base` names. */
  readonly base: TestedBuild;
  /** Present if their binaries have the same bytes, so that no change was tested. */
  readonly isIdentical?: true;
}

/** The answer of a run or a soak with `--base`. Each finding or other violation counts once. */
export interface BaseComparison extends ComparedBuilds {
  /** The version of the base, or its commit or path if that does not tell it from the build. */
  readonly name: string;
  /** Such as `no regression against v8.5.3; 17 findings are inherited`. */
  readonly answer: string;
  /** Number of findings with the label `regression`. */
  readonly regressions: number;
  /** Number of findings with the label `inherited`. */
  readonly inherited: number;
  /** Number of findings with the label `unconfirmed`, including those that fail. */
  readonly unconfirmed: number;
  /** Number of findings that were not repeated, and fail as they would without a base. */
  readonly unlabelled: number;
  /** Number of statements that both builds executed under falling quotas; absent if none. */
  readonly statements?: number;
  /** Which changed lines ran. Only a run has it, and only of a build with Go's coverage. */
  readonly coverage?: ChangeCoverage;
  /** Why a run has no `coverage`, and how to get it. */
  readonly whyNoCoverage?: string;
  /** The statements that ran changed lines; absent if single statements could not be observed. */
  readonly aim?: {
    /** Number of those that were kept for the comparison. */
    readonly reaching: number;
    /** Number of those that the base has executed too. */
    readonly compared: number;
  };
  /** Why a run with `coverage` has no `aim`. */
  readonly whyNoAim?: string;
  /** Of a soak: the signatures of the inherited findings that no earlier night had. */
  readonly newInherited?: readonly string[];
  /** Why the comparison did not finish; absent if it did. */
  readonly incomplete?: string;
}
