/** The facts of a seed that is not valid. */
export interface FailedSeed {
  /** `invalid`: the application has a bug. `unknown`: the run could not decide. */
  readonly verdict: 'invalid' | 'unknown';
  /** The first seed that was not valid. */
  readonly seed: string;
  /** Name of the check that decided: `app.check`. */
  readonly check: string;
  /** Path of the HTML report; empty if there is none. */
  readonly report: string;
  /** Whether a second run gave the same trace. */
  readonly isConfirmed: boolean;
}

/** Thrown by `explore`. Its message has the cause, the SQL, and the test that pins the failure. */
export class ExploreError extends Error {
  constructor(
    message: string,
    readonly failure: FailedSeed,
  ) {
    super(message);
    this.name = 'ExploreError';
    // Vitest would print these facts a second time.
    Object.defineProperty(this, 'failure', { enumerable: false });
  }
}
