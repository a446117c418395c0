/** The figures of a soak's seeds, and the small file in which they outlive its results log. */
import { readFileSync } from 'node:fs';
import { cached } from '../../../base/cached.ts';
import { ifPossible } from '../../../base/if-possible.ts';
import type { Figure } from '../../../checker/figures.ts';
import { describeFaultKind } from '../../../checker/recovery/downtime-words.ts';
import {
  figuresOf,
  type SampledRun,
  valueOfFigure,
} from '../../../reports/comparison/sampled-run.ts';
import type { SeedResult } from '../folder/results-log.ts';
import { SOAK_FILES, type SoakFolder } from '../folder/soak-folder.ts';

/** These limits keep the file below 100 KB. */
const SEEDS_KEPT = 600;
const SEEDS_KEPT_WHOLE = 12;
const DIGITS = 3;

interface FiguresFile {
  readonly schema: 'wavetank.figures/1';
  readonly figures: readonly Omit<Figure, 'samples'>[];
  /** Each list of samples begins with the position of its figure. */
  readonly seeds: readonly (readonly [seed: string, caseName: string, ...samples: number[][]])[];
}

export function sampledSeeds(results: readonly SeedResult[]): SampledRun[] {
  return results.flatMap(({ seed, reach, counters }) =>
    counters ? { seed, case: reach?.case ?? '', figures: figuresOf(counters) } : [],
  );
}

/** A soak with many seeds keeps only the value of each figure in each of its first seeds. */
export function writeFigures(folder: SoakFolder, results: readonly SeedResult[]): void {
  const runs = sampledSeeds(results.slice(0, SEEDS_KEPT));
  const figures: Omit<Figure, 'samples'>[] = [];
  const positions = new Map<string, number>();
  const listOf = (figure: Figure): number[] => {
    const { samples, ...definition } = figure;
    const kept = runs.length <= SEEDS_KEPT_WHOLE ? samples : [valueOfFigure(figure)];
    const position = cached(positions, figure.name, () => figures.push(definition) - 1);
    return [position, ...kept.map((value) => Number(value.toPrecision(DIGITS)))];
  };
  const seeds = runs.map((run) => [run.seed, run.case, ...run.figures.map(listOf)] as const);
  const file: FiguresFile = { schema: 'wavetank.figures/1', figures, seeds };
  folder.write(SOAK_FILES.figures, `${JSON.stringify(file)}\n`);
}

/** Undefined if the soak has not ended, is of an earlier release, or if the file is damaged. */
export function readFigures(folder: SoakFolder): SampledRun[] | undefined {
  return ifPossible(() => {
    const file = JSON.parse(readFileSync(folder.file(SOAK_FILES.figures), 'utf8')) as FiguresFile;
    const figureOf = ([position = -1, ...samples]: readonly number[]): Figure[] => {
      const definition = file.figures[position];
      const isIntact = samples.length > 0 && samples.every(Number.isFinite);
      return definition && isIntact
        ? [{ ...definition, name: presentName(definition.name), samples }]
        : [];
    };
    return file.seeds.map(([seed, name, ...lists]) => {
      return { seed, case: name, figures: lists.flatMap(figureOf) };
    });
  });
}

/** Figures are matched by name, and earlier releases named this fault by its identifier. */
function presentName(name: string): string {
  const [former, component] = /during the fault "clog"(?: on (.+))?$/.exec(name) ?? [];
  const kind = ['clog', component?.replace(/^a /, '').toLowerCase()].filter(Boolean).join(' ');
  return former === undefined ? name : name.replace(former, describeFaultKind(kind));
}
