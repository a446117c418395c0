/** The outcome of repeating a violation on the tested build and on its base (`--base`). */
export interface Label {
  /**
   * `regression`: it recurs on the build, and not on the base or far less often. `inherited`: the
   * base has it too. `unconfirmed`: the repetitions show neither.
   */
  readonly name: 'regression' | 'inherited' | 'unconfirmed';
  /** Whether it fails the run. If it does not, the violation also counts as expected. */
  readonly fails: boolean;
  /** What was repeated: the script of a finding, or the whole run. */
  readonly repeatedBy: 'script' | 'seed';
  /** The repetitions on the build, and those of them that failed. */
  readonly build: { readonly failed: number; readonly of: number };
  /** The same for the base. */
  readonly base: { readonly failed: number; readonly of: number };
  /** If the repetitions make it fail: an upper bound on the chance of that for equal builds. */
  readonly chance?: number;
  /** Present if the time of the run ended before its repetitions did. */
  readonly isCutShort?: true;
  /** Present if it has the same defect as another regression: the name of that finding. */
  readonly partOf?: string;
  /** The changed line that its statements need, or that its stack has, as `file:line`. */
  readonly changedLine?: string;
  /** The evidence, as a clause. */
  readonly reason: string;
}
