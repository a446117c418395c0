import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type OutFlags, outOf } from '../../runner/request/resolve.ts';
import { findRun, LAST } from '../../runner/soak/results-folder/find-run.ts';
import { FILES, RunFolder } from '../../runner/store/run-folder.ts';

/** The run that an argument names. A path needs no configuration file, which might be broken. */
export async function runNamed(name: string | undefined, flags: OutFlags): Promise<RunFolder> {
  if (name !== undefined && existsSync(join(name, FILES.run))) return new RunFolder(name);
  return findRun(await outOf(flags), name ?? LAST);
}
