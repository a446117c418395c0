/** Node fires a timer with a longer delay (about 24.8 days) after 1 ms. */
const TIMER_MAX_MS = 2 ** 31 - 1;

/** `setTimeout` for a delay of any length. Returns the function that cancels it. */
export function setLongTimeout(action: () => void, delayMs: number): () => void {
  let timer: NodeJS.Timeout;
  const arm = (leftMs: number): void => {
    timer =
      leftMs > TIMER_MAX_MS
        ? setTimeout(() => arm(leftMs - TIMER_MAX_MS), TIMER_MAX_MS)
        : setTimeout(action, leftMs);
  };
  arm(delayMs);
  return () => clearTimeout(timer);
}
