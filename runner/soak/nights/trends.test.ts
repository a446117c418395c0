import { mkdtempSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { countBreaches } from '../../../checker/quota/breach-counts.ts';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { measuredSeeds, type SampleBuild } from '../../../testing/samples/sample-measured.ts';
import { saveNight } from '../../../testing/samples/saved-night.ts';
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
  expect(await lastLine()).toBe('trend: no earlier night has figures of the same set-up');
  night(2);
  expect(await lastLine()).toBe('trend: too few samples to compare 7 figures');
  rmSync(join(out, 'soak/ledger-1'), { recursive: true });
  night(3);
  expect(await lastLine()).toBe('trend: no figure is clearly worse than on the nights before');
  night(4, { downtime: 2 });
  expect(await lastLine()).toMatch(
    /^trend: worse than the nights before: downtime when TiKV was killed, 1\d\S* s on 2026-11-03 → \d\d\S* s in ledger-4$/,
  );
});

test('a downtime that grows by 20 % a night is worse than on the oldest night', async () => {
  for (let day = 1; day <= 14; day++) {
    saveNight(out, day, measuredSeeds(1000, 10, { downtime: 1.2 ** (day - 1) }));
  }
  expect(worseNights()).toEqual(['ledger-14']);
  expect(await lastLine()).toContain(
    'trend: worse than the oldest night: downtime when TiKV was killed, 15.5 s → 2 min 45 s since 2026-11-01',
  );
});

test('panics that rise in soaks of one seed are named beside decided figures', async () => {
  for (const [nth, panicked] of [0, 0, 24, 24].entries()) {
    const day = nth + 1;
    const breaches = { ...countBreaches([], []), total: 29, panicked };
    const seeds = measuredSeeds(100 * day, 1).map((seed) => {
      return { ...seed, counters: { ...seed.counters, memory: { breaches } } };
    });
    saveNight(out, day, measuredSeeds(1000 * day, 20), { case: 'all' });
    saveNight(out, day, seeds);
    if (panicked === 0) continue;
    expect(await lastLine()).toBe(
      'trend: too few samples to compare 10 figures, such as quota breaches that panicked, 0 % ' +
        `on 2026-11-0${day === 3 ? 2 : 1} → 82.8 % in ledger-${day}; 7 are not clearly worse`,
    );
  }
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
    /set-up +fault plan: pause tikv-0 \(digest \w+\) → kill pd-leader/,
  );
});

test('the figures of a long soak take less than 100 KB', () => {
  night(1, {}, 2000);
  expect(statSync(join(out, 'soak/ledger-1/summary.figures.json')).size).toBeLessThan(100_000);
});
