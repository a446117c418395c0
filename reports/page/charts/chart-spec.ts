import { count } from '../../../base/counted.ts';
import { span } from '../../../base/virtual-time.ts';
import { bytes } from '../../wording/wording.ts';

/** One line of a chart; null where there is nothing to draw. */
export interface ChartLine {
  readonly name: string;
  /** Custom property of the style sheet that holds its colour. */
  readonly colour: string;
  readonly values: readonly (number | null)[];
  /** A bound rather than a measurement. */
  readonly dashed?: boolean;
  /** Its last value holds to the end of the axis, so that even a single one is visible. */
  readonly lasts?: boolean;
  /** Shades the area below it. */
  readonly filled?: boolean;
}

/** Events of one kind, each drawn as a symbol. */
export interface ChartMarks {
  /** Entry in the legend. */
  readonly name: string;
  readonly colour: string;
  /** A character, so that kinds differ by more than their colour. */
  readonly symbol: string;
  /** For a rare event that must stand out. */
  readonly isLarge?: boolean;
  readonly points: readonly { readonly atUs: number; readonly value: number }[];
}

/**
 * Content of a chart. `latency` is in µs on a logarithmic scale; other scales begin at 0.
 */
export interface ChartSpec {
  readonly name: string;
  readonly kind: 'count' | 'latency' | 'bytes' | 'percent';
  readonly atUs: readonly number[];
  /** Whether each value applies until the next one, as the count of a bucket does. */
  readonly stepped: boolean;
  readonly lines: readonly ChartLine[];
  /** Drawn over the lines. */
  readonly marks?: readonly ChartMarks[];
  /** Minimum top of the scale, so that adjacent charts can be compared. */
  readonly reach?: number;
  /** Maximum top of the scale, which clips irrelevant peaks. */
  readonly limit?: number;
  /** Draws faults as bands behind the marks. Lines are easier to read below a strip. */
  readonly hasFaultBands?: boolean;
  /** In pixels. */
  readonly height?: number;
}

export const FORMATTERS: Readonly<Record<ChartSpec['kind'], (value: number) => string>> = {
  count: (value) => (Number.isInteger(value) ? count(value) : String(Number(value.toPrecision(3)))),
  latency: span,
  bytes,
  percent: (value) => `${Math.floor(value)} %`,
};

/** Default height of a chart in pixels. */
export const CHART_HEIGHT = 150;

const COLOURS = ['--blue', '--brown', '--pink', '--soft'];

/** Tells apart lines whose colours have no meaning. */
export function inColours(lines: readonly Omit<ChartLine, 'colour'>[]): ChartLine[] {
  return lines.map((line, i) => ({
    ...line,
    colour: COLOURS[i % COLOURS.length] as string,
    dashed: i >= COLOURS.length,
  }));
}

/** The highest value that a chart shows. */
export function highestOf({ lines, marks = [], limit = Infinity }: ChartSpec): number {
  const values = [
    ...lines.flatMap((line) => line.values),
    ...marks.flatMap(({ points }) => points.map(({ value }) => value)),
  ];
  return Math.min(
    limit,
    values.reduce<number>((most, value) => Math.max(most, value ?? 0), 0),
  );
}
