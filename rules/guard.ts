/**
 * A check that throws has decided nothing. Each of its steps therefore runs in a guard, which keeps
 * the first exception. The checks that depend on those steps are then unknown, unless they have
 * found a violation, and all other checks keep their verdicts.
 */

/** The start of the cause of every check that has thrown. */
export const CHECKER_FAILED = 'the checker itself failed';

export class CheckGuard {
  /** The cause for its checks, once a step has thrown. */
  failure: string | undefined = undefined;

  /** @param passes selects the exceptions that are no failure of a check, and are thrown on */
  constructor(private readonly passes?: (error: unknown) => boolean) {}

  /** Returns undefined if the step throws. It takes the input, so a hot path needs no closure. */
  run<Result>(step: () => Result): Result | undefined;
  run<Input, Result>(step: (input: Input) => Result, input: Input): Result | undefined;
  run<Input, Result>(step: (input?: Input) => Result, input?: Input): Result | undefined {
    try {
      return step(input);
    } catch (error) {
      this.caught(error);
      return undefined;
    }
  }

  async runAsync<Result>(step: () => Promise<Result>): Promise<Result | undefined> {
    try {
      return await step();
    } catch (error) {
      this.caught(error);
      return undefined;
    }
  }

  /**
   * For inputs that depend on each other. After a failure it takes no more, because the gap could
   * look like a violation.
   *
   * @param describe says which input has failed
   */
  feed<Input>(
    step: (input: Input) => void,
    input: Input,
    describe?: (input: Input) => string,
  ): void {
    if (this.failure !== undefined) return;
    try {
      step(input);
    } catch (error) {
      this.caught(error, describe?.(input));
    }
  }

  caught(error: unknown, context?: string): void {
    if (this.passes?.(error)) throw error;
    this.failure ??= `${CHECKER_FAILED}: ${context ? `${context}: ` : ''}${String(error)}`;
  }
}

/**
 * Guards the methods of a check that other code calls directly, as a simulated node calls its
 * observer. It replaces them in the prototype, so an instance or a call allocates nothing. A method
 * that throws returns undefined.
 *
 * @param onError passes the exception to a guard
 * @param names absent: all methods of the class
 */
export function guardMethods<Check extends object>(
  { prototype }: { readonly prototype: Check },
  onError: (check: Check, error: unknown) => void,
  names?: readonly (keyof Check)[],
): void {
  for (const name of names ?? Object.getOwnPropertyNames(prototype)) {
    const method: unknown = Object.getOwnPropertyDescriptor(prototype, name)?.value;
    if (typeof method !== 'function' || name === 'constructor') continue;
    Object.defineProperty(prototype, name, {
      value(this: Check, ...input: unknown[]): unknown {
        try {
          return method.apply(this, input);
        } catch (error) {
          onError(this, error);
          return undefined;
        }
      },
    });
  }
}
