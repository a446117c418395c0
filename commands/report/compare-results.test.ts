import { cpSync, existsSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { compareResults } from '../../reports/comparison/compare.ts';
import type { ResultComparison } from '../../reports/model/comparison.ts';
import { renderComparisonText } from '../../reports/text/comparison-text.ts';
import { comparedRun } from '../../runner/compare/compared-run.ts';
import { readStoredReport } from '../../runner/report/stored-report.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { measuredSeeds } from '../../testing/samples/sample-measured.ts';
import { SAMPLE_RESULTS } from '../../testing/samples/sample-soak.ts';
import { saveNight } from '../../testing/samples/saved-night.ts';

const OLD_RUNS = ['first/ledger/20261218T165838Z-3', 'third/ledger/20261226T062338Z-2'] as const;
const OLD_SOAKS = ['first/soak/20261218T165902Z', 'third/soak/20261226T062339Z'] as const;

let home = '';
const report = (...args: string[]) => wavetankIn(home, 'report', ...args, '--no-open');

beforeAll(() => {
  home = mkdtempSync(join(tmpdir(), 'wavetank-compare-'));
  for (const [name, release] of [
    ['first', '0.1.0'],
    ['third', '0.2.0'],
  ] as const) {
    const kept = fileURLToPath(new URL(`../../testing/releases/${release}/kept`, import.meta.url));
    cpSync(kept, join(home, name), { recursive: true });
  }
  const lost = SAMPLE_RESULTS.filter(({ seed }) => seed === '10');
  saveNight(join(home, 'store'), 1, measuredSeeds(100, 20));
  saveNight(join(home, 'store'), 2, [...lost, ...measuredSeeds(200, 20, { downtime: 2 })]);
});

afterAll(() => rmSync(home, { recursive: true }));

test('two soaks give a short table and a page, and a regression fails nothing', async () => {
  const { exitCode, stdout } = await report('ledger-1', 'ledger-2');
  expect(exitCode).toBe(0);
  expect(stdout).toMatchInlineSnapshot(`
    "From A to B: 1 failure appeared (lost data); the figure "mean downtime when a server fails" is worse
    A         ✓ valid: ledger on simulated TiDB, 20 seeds
              store/soak/ledger-1
    B         ✗ invalid: ledger on simulated TiDB, 21 seeds
              store/soak/ledger-2
    set-up    the same
    failures  appeared: lost data in 1 seed: acc17 lost a posting
    figure                                              A          B
    mean downtime when a server fails              11.6 s     23.2 s  +100 % worse
    throughput without a fault                       20/s     18.6/s  no clear difference
    peak memory of the verification at full size  371 KiB  385.2 KiB  no clear difference
    memory of the verification per added row        190 B    197.2 B  no clear difference
    latency without a fault                        7.1 ms     6.9 ms  no clear difference
    peak resident memory of TiDB                  1.2 MiB    1.2 MiB  no clear difference
    report: store/compare/ledger-1_ledger-2_cf0a0e.html"
  `);
  expect(existsSync(join(home, stdout.split('report: ')[1] ?? 'none'))).toBe(true);
});

test.each([
  ['run', OLD_RUNS],
  ['soak', OLD_SOAKS],
])('--json compares a %s of one earlier release with that of another', async (kind, folders) => {
  const { exitCode, stdout } = await report(...folders, '--json');
  const comparison = JSON.parse(stdout) as ResultComparison;
  expect([exitCode, comparison.schema, comparison.kind]).toEqual([
    0,
    'wavetank.comparison/1',
    kind,
  ]);
  expect(comparison.setup.map(({ name }) => name)).toContain('Wavetank');
});

test('simulated runs with different seeds have different quota probes', () => {
  const stored = readStoredReport(join(home, OLD_RUNS[1]));
  const withSeed = (seed: string) =>
    comparedRun({
      ...stored,
      summary: { ...stored.summary, seed },
      configuration: [{ name: 'quota-probe', value: 'on' }],
    });
  expect(compareResults(withSeed('1'), withSeed('1')).notes).toEqual([]);
  expect(compareResults(withSeed('1'), withSeed('2')).notes).toEqual([
    expect.stringContaining('differ in the queries that exceed a quota on purpose'),
  ]);
});

test('two runs differ in their set-up if one fault of their plans is longer', () => {
  const stored = readStoredReport(join(home, OLD_RUNS[1]));
  const fault = {
    atUs: 1,
    nemesis: 'plan',
    fault: 'kill',
    target: 'pd-0',
    parameters: {},
  } as const;
  const until = (untilUs: number) => comparedRun({ ...stored, plan: [{ ...fault, untilUs }] });
  expect(compareResults(until(5), until(6)).setup).toMatchObject([{ name: 'fault plan' }]);
});

test('a result does not differ from itself', async () => {
  const { stdout } = await report('ledger-1', 'ledger-1', '--json');
  const { setup, figures } = JSON.parse(stdout) as ResultComparison;
  expect(setup).toEqual([]);
  expect(figures.length).toBeGreaterThan(0);
  expect(figures.map(({ a }) => a)).toEqual(figures.map(({ b }) => b));
});

test.each([
  [[OLD_RUNS[0], 'ledger-1'], /is a run, and \S+ledger-1 is a soak: name two runs or two soaks/],
  [['store', 'ledger-1'], /store is a results folder, and /],
  [['ledger-1', 'store/soak/ledger-3'], /ledger-3/],
  [['ledger-1', '--json'], /--json applies to a comparison: name two runs or two soaks/],
])('report %j is refused', async (args, message) => {
  expect(await report(...args)).toMatchObject({
    exitCode: 2,
    stderr: expect.stringMatching(message),
  });
});

test('two ledgers with different quota probes compare how their verifications ended', () => {
  const stored = comparedRun(readStoredReport(join(home, OLD_RUNS[1])));
  const side = (probe: string, cancelled: number, panicked: number, lengthUs: number) => {
    const breaches = { total: 20, spilled: 2, cancelled, panicked, duringFaults: 0 };
    return {
      ...stored,
      lengthUs,
      setup: [{ name: 'quota-probe', value: probe, role: 'probe' } as const],
      memory: { breaches, verification: breaches },
    };
  };
  const comparison = compareResults(side('on', 18, 0, 900), side('off', 0, 1, 300));
  const text = renderComparisonText(comparison, { colour: false, columns: 80 });
  expect(text).toContain('A: the query that sums all balances spilled 2 times,');
  expect(text).toContain('B: the query that sums all balances spilled 2 times, and panicked once');
  expect(text).not.toMatch(/not comparable|incomparable/);
});

test('at 80 columns, the name of a figure wraps, and its result stays whole', async () => {
  const comparison = JSON.parse((await report('ledger-1', 'ledger-2', '--json')).stdout);
  const figures = (comparison as ResultComparison).figures.map((figure) => ({
    ...figure,
    name: `${figure.name} on a very busy day`,
  }));
  const text = renderComparisonText({ ...comparison, figures }, { colour: false, columns: 80 });
  expect(text.split('\n').filter(({ length }) => length > 80)).toEqual([]);
  expect(text).toContain('  no clear difference\n');
});
