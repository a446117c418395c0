import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { nightGrid } from '../../../reports/store-index/night-grid.ts';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { measuredSeeds, type SampleBuild } from '../../../testing/samples/sample-measured.ts';
import { saveNight } from '../../../testing/samples/saved-night.ts';
import { scriptedSoak } from '../../../testing/samples/scenario-soak.ts';
import { readStore } from '../results-folder/read-store.ts';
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

test('of 30 nights with a step on the 20th, that one and the last are marked', () => {
  for (let day = 1; day <= 30; day++) night(day, { downtime: day < 20 ? 1 : 2 });
  expect(worseNights()).toEqual(['ledger-20', 'ledger-30']);
  const pages = readdirSync(join(out, 'compare')).map((name) => name.replace(/_\w+\.html$/, ''));
  expect(pages).toEqual(expect.arrayContaining(['ledger-19_ledger-20', 'ledger-1_ledger-30']));
  const [{ figures = [] } = {}] = readTrends(out, () => '');
  expect(figures.map(({ values }) => values.length)).toEqual(new Array(6).fill(30));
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
  expect(await lastLine()).toBe('trend: no earlier night has the same set-up');
  night(2);
  expect(await lastLine()).toBe(
    'trend: too few seeds to compare speed and memory with earlier nights',
  );
  rmSync(join(out, 'soak/ledger-1'), { recursive: true });
  night(3);
  expect(await lastLine()).toBe('trend: speed and memory are no worse than on the nights before');
  night(4, { downtime: 2 });
  expect(await lastLine()).toMatch(
    /^trend: worse than before: mean downtime when a server fails, 1\d\S* s → \d\d\S* s in ledger-4$/,
  );
});

test('a downtime that grows by 20 % a night is worse than on the oldest night', async () => {
  for (let day = 1; day <= 14; day++) {
    saveNight(out, day, measuredSeeds(1000, 10, { downtime: 1.2 ** (day - 1) }));
  }
  expect(worseNights()).toEqual(['ledger-14']);
  expect(await lastLine()).toMatch(
    /^trend: worse than before: mean downtime when a server fails, \S+ s → 2 min \d+ s since 2026-11-01/,
  );
});

test('the sentence clears only the soaks whose figures are decided', async () => {
  for (const day of [1, 2]) {
    saveNight(out, day, measuredSeeds(1000 * day, 20), { case: 'all' });
    saveNight(out, day, measuredSeeds(100 * day, 1));
  }
  expect(await lastLine()).toBe(
    'trend: speed and memory of all-2 are no worse than on the nights before',
  );
});

test('each scenario has its own trend, its own red nights, and a column for each soak', async () => {
  const config = 'scenarios:\n  a: { case: bank, runs: 1 }\n  b: { case: ledger, runs: 1 }\n';
  for (const night of [1, 2, 3]) {
    await scriptedSoak({
      project: home,
      config,
      flags: { seeds: `${night}000..`, folder: join(out, `soak/night-${night}`) },
      resultOf: ({ scenario }, seed) => ({
        counters: measuredSeeds(Number(seed), 1)[0]?.counters ?? {},
        ...(night === 2 &&
          scenario.name === 'b' && { outcome: 'invalid', check: 'ledger.total-zero' }),
      }),
    });
  }
  const trends = readTrends(out, () => '');
  expect(trends.map(({ title, nights }) => [title, ...nights.map((one) => one.verdict)])).toEqual([
    ['a', 'valid', 'valid', 'valid'],
    ['b', 'valid', 'invalid', 'valid'],
  ]);
  expect(nightGrid(readStore(out, [])).nights.map(({ verdict }) => verdict)).toEqual([
    'valid',
    'invalid',
    'valid',
  ]);
});

test('soaks with different fault plans have different set-ups, and no common trend', async () => {
  const plans = {
    a: '{ at: 1s, until: 2s, fault: pause, target: tikv-0 }',
    b: '{ at: 1s, until: 3s, fault: kill, target: pd-leader }',
  };
  for (const [name, fault] of Object.entries(plans)) {
    writeFileSync(join(home, 'plan.yaml'), `faults:\n  - ${fault}\n`);
    const flags = ['--run-time=4s', '--seeds=1', '--jobs=1', `--folder=store/soak/${name}`];
    await wavetankIn(home, 'soak', 'bank', '--plan=plan.yaml', ...flags);
    expect(await lastLine()).toContain('trend: no earlier night');
  }
  expect((await wavetankIn(home, 'report', 'a', 'b', '--no-open')).stdout).toMatch(
    /set-up +fault plan:\s+pause tikv-0 \(digest \w+\) → kill pd-leader/,
  );
});

test('the figures of a long soak take less than 100 KB', () => {
  night(1, {}, 2000);
  expect(statSync(join(out, 'soak/ledger-1/summary.figures.json')).size).toBeLessThan(100_000);
});
