import { mkdtempSync, readdirSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { wavetankIn } from '../../testing/command-line.ts';
import { measuredSeeds, type SampleBuild } from '../../testing/samples/sample-measured.ts';
import { saveNight } from '../../testing/samples/saved-night.ts';
import { readTrends } from './trends.ts';

let home = '';
let out = '';

beforeEach(() => {
  home = mkdtempSync(join(tmpdir(), 'wavetank-trends-'));
  out = join(home, 'store');
});

afterEach(() => rmSync(home, { recursive: true }));

/** As in the history of a workflow, a night has no results log. */
function night(day: number, build: SampleBuild = {}, seeds = 20): void {
  saveNight(out, day, measuredSeeds(1000 * day, seeds, build));
}

const worseNights = (): string[] =>
  readTrends(out, () => '').flatMap(({ nights }) =>
    nights.filter(({ worse }) => worse).map(({ name }) => name),
  );

const lastLine = async (): Promise<string | undefined> =>
  (await wavetankIn(home, 'report', '--no-open')).stderr.split('\n').at(-1);

test('of 30 nights with a step on the 20th, only that one is marked, and has a page', () => {
  for (let day = 1; day <= 30; day++) night(day, { downtime: day < 20 ? 1 : 2 });
  expect(worseNights()).toEqual(['ledger-20']);
  expect(readdirSync(join(out, 'compare'))).toEqual([
    expect.stringMatching(/^ledger-19_ledger-20_\w+\.html$/),
  ]);
  const [{ figures = [] } = {}] = readTrends(out, () => '');
  expect(figures.map(({ values }) => values.length)).toEqual(new Array(7).fill(30));
});

test('the night after a lucky one is not marked', () => {
  for (const [nth, downtime] of [1, 1, 0.5, 1].entries()) night(nth + 1, { downtime });
  expect(worseNights()).toEqual([]);
});

test('soaks of another case have a trend of their own', () => {
  for (const day of [1, 2]) {
    night(day);
    saveNight(out, day, measuredSeeds(100 * day, 20, { downtime: 3 }), { case: 'all' });
  }
  expect(readTrends(out, () => '').map(({ nights }) => nights.length)).toEqual([2, 2]);
  expect(worseNights()).toEqual([]);
});

test('the overview of a night ends with one line about the trend', async () => {
  night(1, {}, 2);
  expect(await lastLine()).not.toContain('trend');
  night(2);
  expect(await lastLine()).toBe('trend: too few comparable samples');
  night(3);
  expect(await lastLine()).toBe('trend: no figure is clearly worse than on the nights before');
  night(4, { downtime: 2 });
  expect(await lastLine()).toMatch(
    /^trend: worse than the nights before: downtime when TiKV was killed, 1\d\S* s → \d\d\S* s in ledger-4$/,
  );
});

test('the figures of a long soak take less than 100 KB', () => {
  night(1, {}, 2000);
  expect(statSync(join(out, 'soak/ledger-1/summary.figures.json')).size).toBeLessThan(100_000);
});
