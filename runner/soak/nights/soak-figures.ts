/** The figures of a soak's seeds, and the small file in which they outlive its results log. */

import { sum } from 'simple-statistics';
import { cached } from '../../../base/cached.ts';
import { groupBy } from '../../../base/group-by.ts';
import { ALL_CASES } from '../../../cases/index.ts';
import { NameCounts } from '../../../checker/counters.ts';
import type { Figure } from '../../../checker/figures/compared.ts';
import { figuresOf } from '../../../checker/figures/compared.ts';
import { type SampledRun, valueOfFigure } from '../../../reports/comparison/sampled-run.ts';
import { countersOf } from '../../../reports/model/result-counters.ts';
import type { SeedResult } from '../folder/seed-result.ts';
import { SOAK_FILES, type SoakFolder } from '../folder/soak-folder.ts';
import type { SoakPlan } from '../folder/soak-record.ts';
import { FIGURES_FORMAT, readSoakFigures, type StoredFigure } from '../read/figures.ts';
import { entriesOf, entryOfSeed, labelOfEntry } from '../scenarios/planned.ts';

/** These limits keep the file of a soak without scenarios below 100 KB. */
const SEEDS_KEPT = 600;
const SEEDS_KEPT_WHOLE = 12;
/** One more than a figure is shown with, so that the trend has the value of a comparison. */
const DIGITS = 5;
/** A comparison holds the figures of both sides in memory. */
const SEEDS_COMPARED = 10_000;

/**
 * The figures of the first seeds that have any. The combinations of a soak share the `limit`, and
 * each is a separate stratum, so that it is compared only with itself.
 */
export function sampledSeeds(
  results: Iterable<SeedResult>,
  plan?: SoakPlan,
  limit = SEEDS_COMPARED,
): SampledRun[] {
  const runs: SampledRun[] = [];
  const share = Math.ceil(limit / Math.max(1, plan ? entriesOf(plan).length : 1));
  const taken = new NameCounts();
  for (const { seed, reach, counters } of results) {
    const entry = plan && entryOfSeed(plan, seed);
    const label = entry ? labelOfEntry(entry) : '';
    if (counters === undefined || taken.of(label) >= share) continue;
    taken.add(label);
    const name = reach?.case ?? '';
    const isMixed = entry?.plan.case === ALL_CASES;
    const group = isMixed ? `${name} in ${label}` : label || name;
    runs.push({
      seed: entry?.plan.swarm.fixedSeed ?? seed,
      case: group,
      figures: figuresOf(countersOf({ counters })),
    });
    if (runs.length >= limit) break;
  }
  return runs;
}

/** Whether {@link sampledSeeds} has taken a run from the combination with this label. */
export function isSampleOf(label: string, { case: group }: SampledRun): boolean {
  return group === label || group.endsWith(` in ${label}`);
}

/** A soak with many seeds keeps only the value of each figure in each of its first seeds. */
export function writeFigures(folder: SoakFolder, results: Iterable<SeedResult>): void {
  const { plan } = folder.record;
  const runs = sampledSeeds(results, plan, SEEDS_KEPT);
  const labels = entriesOf(plan).map(labelOfEntry);
  const groups = groupBy(runs, (run) => labels.find((label) => isSampleOf(label, run)) ?? '');
  const whole = new Set(
    [...groups.values()].filter(({ length }) => length <= SEEDS_KEPT_WHOLE).flat(),
  );
  const figures: StoredFigure[] = [];
  const positions = new Map<string, number>();
  const listOf = (figure: Figure, isWhole: boolean): number[] => {
    const { samples, ...definition } = figure;
    const isCounted = figure.unit === 'share';
    const stored = { ...definition, ...(isCounted && { isCounted }) };
    const position = cached(positions, figure.name, () => figures.push(stored) - 1);
    if (isCounted) return [position, samples.length - sum([...samples]), sum([...samples])];
    const kept = isWhole ? samples : [valueOfFigure(figure)];
    return [position, ...kept.map((value) => Number(value.toPrecision(DIGITS)))];
  };
  const seeds = runs.map(
    (run) =>
      [run.seed, run.case, ...run.figures.map((one) => listOf(one, whole.has(run)))] as const,
  );
  const file = FIGURES_FORMAT.stamp({ schema: 'wavetank.figures/1', figures, seeds });
  folder.write(SOAK_FILES.figures, `${JSON.stringify(file)}\n`);
}

/** Undefined if the soak has not ended, is of an earlier release, or if the file is damaged. */
export function readFigures(folder: SoakFolder): SampledRun[] | undefined {
  return readSoakFigures(folder.file(SOAK_FILES.figures));
}
