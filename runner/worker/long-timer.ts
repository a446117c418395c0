/** Node fires a timer with a longer delay (about 24.8 days) after 1 ms. */
const TIMER_MAX_MS = 2 ** 31 - 1;
/** The most that a suspension of the process can take from a timeout. */
const AWAKE_SLICE_MS = 250;

/** `setTimeout` for a delay of any length. Returns the function that cancels it. */
export function setLongTimeout(action: () => void, delayMs: number): () => void {
  return inSlices(action, delayMs, TIMER_MAX_MS);
}

/** Like {@link setLongTimeout}, but time does not count while the process is suspended. */
export function setAwakeTimeout(action: () => void, delayMs: number): () => void {
  return inSlices(action, delayMs, AWAKE_SLICE_MS);
}

function inSlices(action: () => void, delayMs: number, sliceMs: number): () => void {
  let timer: NodeJS.Timeout;
  const arm = (leftMs: number): void => {
    timer =
      leftMs > sliceMs
        ? setTimeout(() => arm(leftMs - sliceMs), sliceMs)
        : setTimeout(action, leftMs);
  };
  arm(delayMs);
  return () => clearTimeout(timer);
}
