/**
 * Signals a process group, and returns whether it exists. It never throws: macOS responds with
 * EPERM for a group that has exited and is not reaped yet.
 */
export function signalGroup(group: number, signal: NodeJS.Signals | 0): boolean {
  // These would address our own group, or every process.
  if (!(group > 1)) return false;
  try {
    return process.kill(-group, signal);
  } catch (error) {
    return (error as NodeJS.ErrnoException).code === 'EPERM';
  }
}
