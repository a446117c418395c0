/** The figures of a soak's seeds, and the small file in which they outlive its results log. */

import { cached } from '../../../base/cached.ts';
import type { Figure } from '../../../checker/figures.ts';
import {
  figuresOf,
  type SampledRun,
  valueOfFigure,
} from '../../../reports/comparison/sampled-run.ts';
import type { SeedResult } from '../folder/seed-result.ts';
import { SOAK_FILES, type SoakFolder } from '../folder/soak-folder.ts';
import { FIGURES_FORMAT, readSoakFigures } from '../read/figures.ts';

/** These limits keep the file below 100 KB. */
const SEEDS_KEPT = 600;
const SEEDS_KEPT_WHOLE = 12;
const DIGITS = 3;
/** A comparison holds the figures of both sides in memory. */
const SEEDS_COMPARED = 10_000;

/** The figures of the first `limit` seeds that have any. */
export function sampledSeeds(results: Iterable<SeedResult>, limit = SEEDS_COMPARED): SampledRun[] {
  const runs: SampledRun[] = [];
  for (const { seed, reach, counters } of results) {
    if (counters) runs.push({ seed, case: reach?.case ?? '', figures: figuresOf(counters) });
    if (runs.length >= limit) break;
  }
  return runs;
}

/** A soak with many seeds keeps only the value of each figure in each of its first seeds. */
export function writeFigures(folder: SoakFolder, results: Iterable<SeedResult>): void {
  const runs = sampledSeeds(results, SEEDS_KEPT);
  const figures: Omit<Figure, 'samples'>[] = [];
  const positions = new Map<string, number>();
  const listOf = (figure: Figure): number[] => {
    const { samples, ...definition } = figure;
    const kept = runs.length <= SEEDS_KEPT_WHOLE ? samples : [valueOfFigure(figure)];
    const position = cached(positions, figure.name, () => figures.push(definition) - 1);
    return [position, ...kept.map((value) => Number(value.toPrecision(DIGITS)))];
  };
  const seeds = runs.map((run) => [run.seed, run.case, ...run.figures.map(listOf)] as const);
  const file = FIGURES_FORMAT.stamp({ schema: 'wavetank.figures/1', figures, seeds });
  folder.write(SOAK_FILES.figures, `${JSON.stringify(file)}\n`);
}

/** Undefined if the soak has not ended, is of an earlier release, or if the file is damaged. */
export function readFigures(folder: SoakFolder): SampledRun[] | undefined {
  return readSoakFigures(folder.file(SOAK_FILES.figures));
}
