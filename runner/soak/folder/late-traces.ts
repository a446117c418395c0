/** A slow replay is made after its seed has been logged, so the log must learn what it found. */
import { join } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';
import { warn } from '../../run/warn.ts';
import { withTracedCause } from '../../signatures/violations.ts';
import { signaturesOf } from '../../store/json-fields.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { StoreError } from '../../store/store-error.ts';
import type { ResultsLog } from './results-log.ts';
import type { SeedResult } from './seed-result.ts';
import type { SoakFolder } from './soak-folder.ts';

/**
 * Logs the results of some saved runs again, with their traced causes. Returns false if the results
 * have them already.
 *
 * @param runs relative to the folder of the soak
 */
export function logLateTraces(
  folder: SoakFolder,
  log: ResultsLog,
  runs: readonly string[],
): boolean {
  const traced: SeedResult[] = [];
  for (const result of log) {
    const again = runs.includes(result.runDir) ? tracedResult(folder, result) : undefined;
    if (again !== undefined) traced.push(again);
  }
  for (const result of traced) log.include(result);
  try {
    log.flush();
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    warn(error.message);
  }
  return traced.length > 0;
}

function tracedResult(folder: SoakFolder, result: SeedResult): SeedResult | undefined {
  // Without a signature, the seed has failed for its worker or its second run.
  if (!result.signature) return undefined;
  const run = new RunFolder(join(folder.path, result.runDir));
  const headline = ifPossible(() => run.readRecord())?.summary?.headline;
  if (!headline?.evidence || JSON.stringify(headline) === JSON.stringify(result.headline))
    return undefined;
  const violations = withTracedCause(result.violations ?? [], headline);
  return { ...result, ...signaturesOf(violations), headline, violations };
}
