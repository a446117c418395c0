/** The reader of `summary.figures.json`. */
import { ifPossible } from '../../../base/if-possible.ts';
import { COMPARED_FIGURES, type Figure } from '../../../checker/figures/compared.ts';
import { samplesIn } from '../../../checker/histogram.ts';
import type { SampledRun } from '../../../reports/comparison/sampled-run.ts';
import { FileFormat } from '../../store/file-format.ts';

export interface StoredFigure extends Omit<Figure, 'samples'> {
  /** In place of the samples of a share, a seed has the numbers of its zeros and its ones. */
  readonly isCounted?: true;
}

interface FiguresFile {
  readonly schema: 'wavetank.figures/1';
  readonly figures: readonly StoredFigure[];
  /** Each list of samples begins with the position of its figure. */
  readonly seeds: readonly (readonly [seed: string, caseName: string, ...samples: number[][]])[];
}

/** Format 2 renamed only figures that are no longer compared. */
export const FIGURES_FORMAT = new FileFormat<FiguresFile>({ 2: (file: object) => file });

/** Undefined if the file is missing or damaged. */
export function readSoakFigures(path: string): SampledRun[] | undefined {
  return ifPossible(() => {
    const file = FIGURES_FORMAT.read(path);
    const figureOf = ([position = -1, ...samples]: readonly number[]): Figure[] => {
      const definition = file.figures[position];
      const isIntact = samples.length > 0 && samples.every(Number.isFinite);
      const isCompared = COMPARED_FIGURES.some(({ name }) => name === definition?.name);
      if (definition === undefined || !isIntact || !isCompared) return [];
      const { isCounted, ...figure } = definition;
      const [zeros = 0, ones = 0] = samples;
      return [{ ...figure, samples: isCounted ? samplesIn({ 0: zeros, 1: ones }) : samples }];
    };
    return file.seeds.map(([seed, name, ...lists]) => {
      return { seed, case: name, figures: lists.flatMap(figureOf) };
    });
  });
}
