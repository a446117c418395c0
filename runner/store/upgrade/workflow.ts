import { existsSync } from 'node:fs';
import { basename, join } from 'node:path';

/**
 * The workflow of 0.8.0 collects the summaries of its soaks in a file, so that the night's overview
 * comes first, but forgets to do so for its reference run. Returns that file for such a run.
 */
export function collectedSummariesFor(soakFolder: string): string | undefined {
  const { NIGHT: night, RUNNER_TEMP: temp } = process.env;
  if (!night || !temp || basename(soakFolder) !== `reference-${night}`) return undefined;
  // That workflow copies the output of every soak to this file.
  return existsSync(join(temp, 'output.txt')) ? join(temp, 'soaks.md') : undefined;
}
