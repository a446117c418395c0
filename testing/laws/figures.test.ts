import fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import {
  FIGURES,
  type FigureDeclaration,
  type FigureName,
} from '../../checker/figures/catalogue.ts';
import { ALL_RULES } from '../../checker/rows/catalogue.ts';
import { githubNoteOfSoak } from '../../commands/soak/soak-github.ts';
import { renderSoakText } from '../../commands/soak/soak-text.ts';
import { githubNoteOfRun } from '../../reports/ci/github.ts';
import { renderJunit } from '../../reports/ci/junit.ts';
import { resultLines } from '../../reports/text/result-text.ts';
import { sampleResult, sampleSoakReport } from '../samples/sample-soak.ts';
import { COUNTERS, COUNTERS_WITHOUT_PANIC, reportWith } from './generated-figures.ts';
import { overSeeds, readFigures } from './read-figures.ts';

const RUNS = { seed: 154, numRuns: 150 };
const [BRIEF, VERBOSE] = [false, true].map((verbose) => ({
  colour: false,
  columns: 80,
  verbose,
})) as [Parameters<typeof resultLines>[1], Parameters<typeof resultLines>[1]];

describe('no two figures contradict each other', () => {
  test('in the terminal, the job summary and the JUnit file of a run', () => {
    const property = fc.property(COUNTERS, (counters) => {
      const report = reportWith(counters);
      const all = [
        resultLines(report, BRIEF),
        resultLines(report, VERBOSE),
        githubNoteOfRun(report).summary,
        renderJunit(report),
      ];
      const { transfers, operations } = readFigures(all.join('\n'));
      expect(transfers ?? operations).toBeDefined();
    });
    fc.assert(property, RUNS);
  });

  test('in a soak, whose figures follow from those that its seeds print', () => {
    const property = fc.property(fc.array(COUNTERS, { minLength: 1, maxLength: 4 }), (all) => {
      const soak = sampleSoakReport(
        all.map((counters, at) => sampleResult(`${at + 1}`, { counters })),
      );
      const texts = [BRIEF, VERBOSE].map((options) => renderSoakText(soak, options));
      const seeds = all.map((counters) => readFigures(resultLines(reportWith(counters), VERBOSE)));
      const read = readFigures([...texts, githubNoteOfSoak(soak).summary].join('\n'));
      expect(read).toEqual(overSeeds(seeds));
    });
    fc.assert(property, RUNS);
  });

  test.each([
    ['5 statements exceeded their quota: 3 spilled to disk', 'the parts'],
    ['9 transfers; conserved in 8 transfers', 'other values'],
    ['1 session panic; 2 statements exceeded their quota: 2 panicked', 'panicked in'],
  ])('and a reader would notice "%s"', (text, message) => {
    expect(() => readFigures(text)).toThrow(message);
  });
});

test('the parts and the bounds of a figure count the same population', () => {
  for (const { population, parts = [], atLeast = [] } of Object.values<FigureDeclaration>(FIGURES))
    for (const other of [...parts, ...atLeast])
      expect(FIGURES[other as FigureName].population).toBe(population);
});

test('a valid run prints at most 12 lines, unless it has panics to explain', () => {
  const property = fc.property(COUNTERS_WITHOUT_PANIC, (counters) => {
    const text = resultLines(reportWith(counters), BRIEF);
    expect(text.trimEnd().split('\n').length, text).toBeLessThanOrEqual(12);
  });
  fc.assert(property, RUNS);
});

test('every rule reads as a rule', () => {
  expect(Object.values(ALL_RULES).filter(({ text }) => !/\bmust\b/.test(text))).toEqual([]);
});
