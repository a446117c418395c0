import { join } from 'node:path';
import type { ShrinkFailures } from './shrink-failures.ts';

interface Examination extends Omit<ShrinkFailures, 'spentMs'> {
  readonly isQuiet: boolean | undefined;
  readonly shrinks: boolean;
}

/**
 * Replays the failures of a simulated soak. If it also shrinks them, it returns by signature why
 * some were not shrunk.
 */
export async function examineFailures(
  request: Examination,
): Promise<Map<string, string> | undefined> {
  const { folder, failures, stop, isQuiet, shrinks } = request;
  const startedMs = performance.now();
  const { traceRuns } = await import('../shared/trace-runs.ts');
  // The summary sends its reader to the seed with the worst harm, too.
  const saved = failures.flatMap(({ runDir, harms }) => [runDir, harms[0]?.runDir ?? '']);
  const runs = [...new Set(saved)].flatMap((run) => (run === '' ? [] : join(folder.path, run)));
  await traceRuns(runs, () => stop.aborted, isQuiet);
  if (!shrinks) return undefined;
  const { shrinkFailures } = await import('./shrink-failures.ts');
  return shrinkFailures({ ...request, spentMs: performance.now() - startedMs });
}
