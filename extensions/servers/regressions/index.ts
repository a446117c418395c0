/**
 * `--base`: after its workload, a run repeats what it has found on a second build.
 *
 *     1. the unknown findings of the run ─────────────────────────┐
 *     2. the search's executions ─▶ samples.ts ─▶ degradation.ts ─┼▶ by-script.ts ─▶ by-seed.ts
 *     3. the known defects of TiDB ───────────────────────────────┘
 *
 * `compare.ts` takes these steps, and `labelled-result.ts` applies their labels to the verdict.
 * `sides.ts` starts the two builds, and `evidence.ts` has the statistical test. `other-quotas.ts`
 * recognises a defect of the base that has only moved to another quota. `same-defect.ts` decides
 * which regressions are one finding.
 */

export { comparerOf } from './compare.ts';
export { replayWithBase } from './replay-with-base.ts';
export { SearchSamples } from './samples.ts';
export { buildsOf, checkBase } from './sides.ts';
