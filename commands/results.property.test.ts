/** What holds for every result, of a run or of a soak, in every format. */

import fc from 'fast-check';
import { expect, test } from 'vitest';
import { githubNoteOfRun } from '../reports/ci/github.ts';
import { renderJunit } from '../reports/ci/junit.ts';
import type { Coverage } from '../reports/model/coverage.ts';
import type { RunReport } from '../reports/model/run-report.ts';
import { resultLines } from '../reports/text/result-text.ts';
import { renderText } from '../reports/text/text.ts';
import { targetName } from '../reports/wording/target-name.ts';
import { SoakSummary } from '../runner/soak/summary/soak-summary.ts';
import { summaryToFormat2 } from '../runner/store/upgrade/summary.ts';
import { readFigures } from '../testing/laws/read-figures.ts';
import { sampleReport } from '../testing/samples/sample-report.ts';
import { sampleResult, sampleSoakReport } from '../testing/samples/sample-soak.ts';
import { githubNoteOfSoak } from './soak/soak-github.ts';
import { renderSoakJunit } from './soak/soak-junit.ts';
import { renderSoakText } from './soak/soak-text.ts';

const DRAWS = { seed: 97, numRuns: 200 };
const TERMINAL = { colour: false, columns: 80 };
const VERBOSE = { ...TERMINAL, verbose: true };
const DEFECT = 'txn.onePcMaxTs';
const VERSIONS = ['TiDB v8.5.3', 'TiKV v8.5.5', 'PD v9.0.0-beta.2.pre-ga186e0cc61'];

const TARGETS = [
  ['simulated TiDB v8.5.0', { profile: 'v8.5.0' }],
  ['simulated TiDB v5.5.0-nightly', { profile: 'v5.5.0-nightly' }],
  ['simulated MySQL', { simulatesMysql: true }],
  ['MariaDB 11.8.3', { hash: '', profile: 'MariaDB 11.8.3' }],
  [VERSIONS.join(', '), { hash: '', servers: { versions: VERSIONS, shortfalls: [] } }],
] as const;

const SAMPLES = (['valid', 'invalid', 'unknown'] as const).map((verdict) =>
  sampleReport({ verdict, bucketSeconds: 600 }),
);

const amount = fc.oneof(fc.constant(0), fc.nat(3), fc.nat(5_000_000));

const breaches = fc
  .record(
    {
      spilled: amount,
      cancelled: amount,
      panicked: amount,
      completed: amount,
      interrupted: amount,
      cancelledAfterSpill: amount,
    },
    { requiredKeys: ['spilled', 'cancelled', 'panicked', 'completed'] },
  )
  .map((parts) => ({
    ...parts,
    cancelled: parts.cancelled + (parts.cancelledAfterSpill ?? 0),
    total: sum(Object.values(parts)),
    duringFaults: 0,
  }));

const coverages: fc.Arbitrary<Coverage> = fc.record({
  transfers: amount,
  operations: amount,
  verifications: amount,
  faults: amount,
  excusedErrors: amount,
  breaches,
});

const runs = fc.record({ sample: fc.constantFrom(...SAMPLES), coverage: coverages });
const targets = fc.constantFrom(...TARGETS);

function sum(values: readonly number[]): number {
  return values.reduce((total, value) => total + value, 0);
}

/** The numbers with which the items of a list begin. */
function numbersIn(list = ''): number[] {
  return list.split(', ').map((item) => Number(/^[\d,]*/.exec(item)?.[0].replaceAll(',', '')));
}

function expectReadable(text: string, others: string[], names: string[]): void {
  // A path or a command stays one line, so that it can be copied.
  const prose = text.split('\n').filter((line) => !/^report: |npx wavetank /.test(line));
  expect(prose.filter((line) => line.length > TERMINAL.columns)).toEqual([]);
  const unwrapped = text.replace(/\n +/g, ' ');
  for (const output of [unwrapped, ...others])
    for (const name of names) expect(output).toContain(name);
}

function expectSum(verbose: string, total: number): void {
  expect(readFigures(verbose).breaches ?? 0).toBe(total);
}

test('a run names its target, adds up and fits 80 columns', () => {
  const property = fc.property(runs, targets, fc.boolean(), (run, [name, fields], isSeeded) => {
    const { sample, coverage } = run;
    const seededDefects = isSeeded ? [{ name: DEFECT, effect: 'a rule is broken' }] : [];
    const { counters: _, ...summary } = sample.summary;
    const report: RunReport = {
      ...sample,
      summary: summaryToFormat2({ ...summary, ...fields, coverage, seededDefects }),
    };
    const others = [renderJunit(report), githubNoteOfRun(report).summary];
    expectReadable(renderText(report, TERMINAL), others, isSeeded ? [name, DEFECT] : [name]);
    expectSum(resultLines(report, VERBOSE), coverage.breaches.total);
  });
  fc.assert(property, DRAWS);
});

test('a soak names its target, adds up and fits 80 columns', () => {
  const soaks = fc.array(runs, { minLength: 1 });
  const property = fc.property(soaks, targets, fc.boolean(), (seeds, [name, fields], isSeeded) => {
    const results = seeds.map(({ sample: { summary }, coverage }, seed) =>
      sampleResult(`${seed}`, {
        outcome: summary.verdict,
        cause: summary.cause,
        coverage,
        target: targetName({ ...summary, ...fields }),
      }),
    );
    const report = sampleSoakReport(results, { bugs: isSeeded ? [DEFECT] : [] });
    const { summary } = githubNoteOfSoak(report);
    const total = sum(results.map(({ coverage }) => coverage?.breaches.total ?? 0));
    const text = renderSoakText(report, TERMINAL);
    const others = [
      [...renderSoakJunit(report, results, new SoakSummary(results))].join(''),
      summary,
    ];
    expectReadable(text, others, isSeeded ? [name, DEFECT] : [name]);
    expectSum(renderSoakText(report, VERBOSE), total);
    expect(sum(numbersIn(/(?<=^seeds: )[\d,]+ valid, .*/m.exec(text)?.[0]))).toBe(results.length);
    // Without the empty line, whatever a job appends would be part of the HTML block.
    expect(summary).toMatch(/<\/details>\n\n$/);
  });
  fc.assert(property, DRAWS);
});
