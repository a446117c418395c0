/**
 * Timeouts that measure the server, and not this process. After a stall, such as a long check or a
 * suspended machine, Node fires its timers before it reads the responses that have arrived
 * meanwhile. A timeout therefore elapses in steps, and a stall counts as only one of them.
 */

const STEPS = 4;

/**
 * Returns the function that cancels the timeout.
 *
 * @param options `ref`: whether it keeps the process alive, as for Node's timers
 */
export function startTimeout(
  limitMs: number,
  onTimeout: () => void,
  { ref = true } = {},
): () => void {
  let steps = 0;
  let last: NodeJS.Immediate | undefined;
  const timer = setInterval(
    () => {
      if (++steps < STEPS) return;
      clearInterval(timer);
      last = setImmediate(onTimeout);
    },
    Math.ceil(limitMs / STEPS),
  );
  if (!ref) timer.unref();
  return () => {
    clearInterval(timer);
    clearImmediate(last);
  };
}

/** Rejects if `work` is not settled within `limitMs`. The work itself is not cancelled. */
export function withTimeout<T>(work: Promise<T>, limitMs: number, who?: string): Promise<T> {
  const problem = who === undefined ? 'no response' : `${who} did not respond`;
  return new Promise((resolve, reject) => {
    const timeOut = (): void => reject(new Error(`${problem} within ${limitMs / 1000} s`));
    void work.then(resolve, reject).finally(startTimeout(limitMs, timeOut));
  });
}
