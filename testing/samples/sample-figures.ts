import type { Figure } from '../../checker/figures/compared.ts';
import type { ComparedResult } from '../../reports/comparison/compare.ts';

export type FigureKind = Pick<Figure, 'statistic' | 'unit' | 'worse'>;

/** The kinds of figure that the checks declare. */
export const FIGURE_KINDS = {
  latency: { statistic: 'median', unit: 'seconds', worse: 'higher' },
  throughput: { statistic: 'median', unit: 'per second', worse: 'lower' },
  peak: { statistic: 'peak', unit: 'bytes', worse: 'higher' },
  downtime: { statistic: 'mean', unit: 'seconds', worse: 'higher' },
  share: { statistic: 'mean', unit: 'share', worse: 'higher' },
} as const satisfies Record<string, FigureKind>;

/** A valid soak on real servers, whose samples have noise. It has one figure, and a seed for each list of samples. */
export function soakWithFigure(
  kind: FigureKind,
  seeds: readonly (readonly number[])[],
  firstSeed = 1,
): ComparedResult {
  return {
    kind: 'soak',
    side: { folder: 'soak', title: 'ledger', verdict: 'valid' },
    setup: [],
    isSimulated: false,
    lengthUs: 100,
    tested: { cases: ['ledger'], hasFaults: true, idleChecks: [] },
    failures: [],
    expected: [],
    runs: seeds.map((samples, nth) => ({
      seed: String(firstSeed + nth),
      case: 'ledger',
      figures: [{ name: 'x', ...kind, dependsOn: [], samples }],
    })),
  };
}
