/** Reads the figures of the catalogue back from rendered text, as a person would. */

import { expect } from 'vitest';
import {
  FIGURES,
  type FigureDeclaration,
  type FigureName,
} from '../../checker/figures/catalogue.ts';

export type ReadFigures = Partial<Record<FigureName, number>>;

const DECLARED = Object.entries(FIGURES) as [FigureName, FigureDeclaration][];
const SECONDS = { h: 3600, min: 60, s: 1, ms: 0.001 } as const;

function valuesIn(text: string, { label, overSeeds }: FigureDeclaration): number[] {
  if (overSeeds === 'highest') {
    const pattern = new RegExp(`${label[0]} ((?:[\\d.]+ (?:h|min|s|ms)\\b ?)+)`, 'gi');
    return [...text.matchAll(pattern)].map(([, duration = '']) => secondsIn(duration));
  }
  // The transfers that a failure has affected are a figure of that failure.
  const pattern = new RegExp(
    `(?<![\\d.,])(\\d[\\d,]*) (?:${label.join('|')})\\b(?! (?:is|are) )`,
    'g',
  );
  return [...text.matchAll(pattern)].map(([, digits = '']) => Number(digits.replaceAll(',', '')));
}

function secondsIn(duration: string): number {
  return [...duration.matchAll(/([\d.]+) (\w+)/g)].reduce(
    (sum, [, amount, unit]) => sum + Number(amount) * SECONDS[unit as keyof typeof SECONDS],
    0,
  );
}

/** Fails unless one label has one value, parts add up to their whole, and bounds hold. */
export function readFigures(rendered: string): ReadFigures {
  const text = rendered.replace(/\s+/g, ' ');
  const read: ReadFigures = {};
  for (const [name, figure] of DECLARED) {
    const [value, ...others] = new Set(valuesIn(text, figure));
    expect(others, `"${figure.label[1]}" has ${value} and other values in: ${text}`).toEqual([]);
    if (value !== undefined) read[name] = value;
  }
  for (const [name, { parts, atLeast = [] }] of DECLARED) {
    const whole = read[name];
    if (whole === undefined) continue;
    const of = (other: string): number => read[other as FigureName] ?? 0;
    if (parts)
      expect(
        parts.map(of).reduce((a, b) => a + b),
        `the parts in: ${text}`,
      ).toBe(whole);
    for (const other of atLeast)
      expect(of(other), `${other} in: ${text}`).toBeLessThanOrEqual(whole);
  }
  return read;
}

/** The figures that a soak must state, from those that its seeds have stated. */
export function overSeeds(seeds: readonly ReadFigures[]): ReadFigures {
  const entries = DECLARED.flatMap(([name, figure]) => {
    const values = seeds.flatMap((seed) => seed[name] ?? []);
    if (values.length === 0) return [];
    const total = values.reduce((a, b) => a + b);
    return [[name, figure.overSeeds === 'sum' ? total : Math.max(...values)]];
  });
  return Object.fromEntries(entries);
}

/** The statements of one line of the table of scenarios: `24: 9 spilled to disk, and 15 …`. */
export function readBreachesCell(cell: string): number {
  if (cell.trim() === 'none') return 0;
  const stated = `${/[\d,]+/.exec(cell)?.[0]} ${FIGURES.breaches.label[1]}; ${cell}`;
  return readFigures(stated).breaches ?? Number.NaN;
}
