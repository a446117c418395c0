import { UsageError } from '../../base/usage-error.ts';
import { capabilitiesOf } from '../../cases/index.ts';
import { parseJobs } from '../../runner/request/parse-flags.ts';
import type { RunOptions } from '../../runner/settings/options.ts';
import { targetOf } from '../../runner/settings/target.ts';

/** Applies `--jobs` to a run. Throws a `UsageError` for a run that has no jobs. */
export function withJobs(options: RunOptions, flags: { readonly jobs?: string }): RunOptions {
  const jobs = parseJobs(flags);
  if (jobs === undefined) return options;
  if (!capabilitiesOf(options.case).searchesMemory || targetOf(options).place.kind !== 'local') {
    throw new UsageError(
      '--jobs: only the case memory with --target=local has jobs: leave it out, or use soak to run several seeds at a time',
    );
  }
  return { ...options, jobs };
}
