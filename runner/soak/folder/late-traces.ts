/** A slow replay is made after its seed has been logged, so the log must learn what it found. */
import { join } from 'node:path';
import { ifPossible } from '../../../base/if-possible.ts';
import { warn } from '../../run/warn.ts';
import { withTracedCause } from '../../signatures/violations.ts';
import { signaturesOf } from '../../store/json-fields.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { StoreError } from '../../store/store-error.ts';
import { appendResults, type SeedResult } from './results-log.ts';
import { SOAK_FILES, type SoakFolder } from './soak-folder.ts';

/**
 * Adds the traced causes of some saved runs to their results, and logs those again for a resumed
 * or merged soak. Undefined if the results have them already.
 *
 * @param runs relative to the folder of the soak
 */
export function withLateTraces(
  folder: SoakFolder,
  results: readonly SeedResult[],
  runs: readonly string[],
): SeedResult[] | undefined {
  const traced = results
    .filter(({ runDir }) => runs.includes(runDir))
    .flatMap((result) => tracedResult(folder, result) ?? []);
  if (traced.length === 0) return undefined;
  try {
    appendResults(folder.file(SOAK_FILES.results), traced);
  } catch (error) {
    if (!(error instanceof StoreError)) throw error;
    warn(error.message);
  }
  return results.map((result) => traced.find(({ seed }) => seed === result.seed) ?? result);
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
