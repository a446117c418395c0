/** Finds the figures that clearly differ between two builds, for a statement that ends alike. */
import { comparableOutcomeOf, figureOf } from '../../../checker/contract/degradation.ts';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import type { BaseFigure } from '../../../checker/contract/scenario.ts';
import type { Sides } from './sides.ts';

const KIB = 1024;

/** Two values differ clearly if the larger has this factor and this distance. */
type Margin = readonly [factor: number, distance: number];

interface Margins {
  readonly more: readonly Margin[];
  readonly less: readonly Margin[];
}

/**
 * A few more kilobytes harm nobody. But what is not tracked of a small table is not tracked of a
 * large one either. Spills and cancellations depend on timing, so they get wider margins.
 */
const MARGINS = {
  completed: {
    memory: {
      more: [[1.25, 64 * KIB]],
      less: [
        [1.25, 64 * KIB],
        [2, KIB / 2],
      ],
    },
  },
  spilled: {
    memory: { more: [[2, 256 * KIB]], less: [] },
    disk: { more: [[2, 256 * KIB]], less: [[2, 64 * KIB]] },
  },
  cancelled: {
    memory: { more: [[2, 256 * KIB]], less: [] },
    seconds: { more: [[2, 0.05]], less: [] },
  },
} satisfies Record<string, Partial<Record<BaseFigure['name'], Margins>>>;

/**
 * What a reader holds depends on the timing and the regions of each server. It is part of the peak
 * of the whole statement too.
 */
const OF_READERS: Margins = {
  more: [[1.6, 64 * KIB]],
  less: [
    [1.6, 64 * KIB],
    [2, KIB / 2],
  ],
};
const READER = /Reader$|^Index(?:LookUp|Merge)$/;

/**
 * The clearest difference that every execution on the build has to every one on the base. That of an
 * operator comes first, because it names the cause.
 *
 * @param pairs executions of one statement under one quota
 */
export function differingFigure(pairs: readonly Sides<ExecutionRecord>[]): BaseFigure | undefined {
  const [outcome, ...others] = pairs
    .flatMap((pair) => Object.values(pair))
    .map(comparableOutcomeOf);
  if (outcome === undefined || others.some((other) => other !== outcome)) return undefined;
  const margins: Partial<Record<BaseFigure['name'], Margins>> = MARGINS[outcome];
  const differenceIn = (subject: Subject): BaseFigure[] => {
    const { name, operator } = subject;
    const hasReader = name === 'memory' && (operator === undefined || READER.test(operator));
    return clearDifference(
      pairs,
      subject,
      outcome === 'completed' && hasReader ? OF_READERS : margins[name],
    );
  };
  const ofOperators = Object.keys(pairs[0]?.base.accounting?.operatorBytes ?? {})
    .flatMap((operator) => differenceIn({ name: 'memory', operator }))
    .sort((a, b) => Math.abs(b.limit - b.value) - Math.abs(a.limit - a.value));
  const names = ['memory', 'disk', 'seconds'] as const;
  return [...ofOperators, ...names.flatMap((name) => differenceIn({ name }))][0];
}

type Subject = Pick<BaseFigure, 'name' | 'operator'>;

function clearDifference(
  pairs: readonly Sides<ExecutionRecord>[],
  subject: Subject,
  margins: Margins = { more: [], less: [] },
): BaseFigure[] {
  // A missing value makes each comparison false.
  const valuesOn = (side: keyof Sides): number[] =>
    pairs.map((pair) => figureOf(pair[side], subject) ?? Number.NaN);
  const [build, base] = [valuesOn('build'), valuesOn('base')];
  const between = (own: number, value: number) => [{ ...subject, value, limit: (own + value) / 2 }];
  const [least, most] = [Math.min(...build), Math.max(...build)];
  if (exceeds(least, Math.max(...base), margins.more)) return between(least, Math.max(...base));
  return exceeds(Math.min(...base), most, margins.less) ? between(most, Math.min(...base)) : [];
}

function exceeds(larger: number, smaller: number, margins: readonly Margin[]): boolean {
  return margins.some(
    ([factor, distance]) => larger >= factor * smaller && larger - smaller >= distance,
  );
}
