/** A figure of the catalogue as text. */

import { count } from '../../base/counted.ts';
import { listInWords } from '../../base/list-in-words.ts';
import { describeDowntime } from '../recovery/downtime-words.ts';
import { FIGURES, type FigureDeclaration, type FigureName } from './catalogue.ts';
import type { RowCounters } from './row-counters.ts';

/** A figure that was not recorded is 0. */
export function figureOf(name: FigureName, counters: RowCounters): number {
  return FIGURES[name].valueIn(counters) ?? 0;
}

/** `3,188 transfers`, or `the longest downtime was 38 s`. */
export function state(name: FigureName, counters: RowCounters): string {
  const value = figureOf(name, counters);
  const { label, overSeeds }: FigureDeclaration = FIGURES[name];
  if (overSeeds === 'highest') return `${label[0]} ${describeDowntime(value)}`;
  return `${count(value)} ${label[value === 1 ? 0 : 1]}`;
}

/** Each of the figures that is not 0. */
export function stateEach(names: readonly FigureName[], counters: RowCounters): string[] {
  return names.filter((name) => figureOf(name, counters) > 0).map((name) => state(name, counters));
}

/** `51 spilled to disk, and 32 were cancelled`. */
export function stateParts(name: FigureName, counters: RowCounters): string {
  const { parts = [] }: FigureDeclaration = FIGURES[name];
  return listInWords(stateEach(parts as readonly FigureName[], counters));
}

/** `83 statements exceeded their quota: 51 spilled to disk, and 32 were cancelled`. */
export function stateBreaches(counters: RowCounters): string {
  if (figureOf('breaches', counters) === 0) return 'no statement exceeded its quota';
  return `${state('breaches', counters)}: ${stateParts('breaches', counters)}`;
}
