/** Undefined if the action throws, as it does for a file or a process that is gone or damaged. */
export function ifPossible<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
