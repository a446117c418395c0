/** No harm and no count is lost between a seed and the summary, however the soak came about. */

import { join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Counters } from '../../checker/counters.ts';
import { ALL_RULES } from '../../checker/rows/catalogue.ts';
import type { HarmSummary } from '../../reports/model/failure-group.ts';
import { HARMS, harmsData } from '../../rules/harm.ts';
import { describeHarm } from '../../rules/harm-words.ts';
import { ResultsLog } from '../../runner/soak/folder/results-log.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { SOAK_FILES, SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { SoakSummary } from '../../runner/soak/summary/soak-summary.ts';
import { SHORT_RUNS } from '../../runner/soak/swarm-run-time.ts';
import { acceptableOf } from '../../runner/store/acceptable.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { sampleResult, sampleSoakReport } from '../../testing/samples/sample-soak.ts';
import { sampleViolation } from '../../testing/samples/sample-violation.ts';
import { mergeSoaks } from './merge-soaks.ts';
import { githubNoteOfSoak } from './soak-github.ts';
import { renderSoakJunit } from './soak-junit.ts';
import { renderSoakText } from './soak-text.ts';

const number = fc.nat(1000);
const violation = fc
  .tuple(fc.constantFrom(...Object.keys(ALL_RULES)), fc.nat(4), number)
  .map(([rule, chance, atUs]) =>
    sampleViolation(rule, { atUs, ...(chance === 0 && { isExpected: true }) }),
  );

/** Includes the counters of a check that this release does not know. */
const counters = fc.record(
  {
    workload: fc.record({ operations: number }),
    memory: fc.record({
      breaches: fc.record(
        {
          total: number,
          spilled: number,
          cancelled: number,
          panicked: number,
          duringFaults: number,
          cancelledAfterSpill: number,
        },
        { requiredKeys: ['total', 'spilled', 'cancelled', 'panicked', 'duringFaults'] },
      ),
    }),
    later: fc.dictionary(fc.constantFrom('a', 'b', 'constructor'), fc.record({ n: number })),
  },
  { requiredKeys: [] },
);

const seeds = fc
  .array(
    fc.tuple(fc.uniqueArray(violation, { maxLength: 4, selector: (one) => one.rule }), counters),
    {
      minLength: 1,
      maxLength: 12,
    },
  )
  .map((all) =>
    all.map(([drawn, own], at): SeedResult => {
      const failing = drawn.filter(({ isExpected }) => !isExpected);
      const violations = [...failing, ...drawn.filter(({ isExpected }) => isExpected)];
      const unexpected = failing.map(({ signature }) => signature);
      const [deciding] = failing;
      return sampleResult(String(at + 1), {
        ...(deciding && { outcome: 'invalid', check: deciding.check, cause: deciding.cause }),
        violations,
        unexpected,
        ...acceptableOf(unexpected, violations),
        counters: own,
      });
    }),
  );

/** The seeds, and the same seeds in another order. */
const soaks = seeds.chain((all) =>
  fc.tuple(
    fc.constant(all),
    fc.shuffledSubarray(all, { minLength: all.length }),
    fc.nat(all.length),
  ),
);

/** Each number by its path. */
function leavesOf(tree: Counters = {}, path = ''): (readonly [string, number])[] {
  return Object.entries(tree).flatMap(([name, value]) =>
    typeof value === 'number'
      ? [[path + name, value] as const]
      : leavesOf(value, `${path}${name}.`),
  );
}

function expectNothingLost(report: SoakReport, results: readonly SeedResult[]): void {
  const sums = new Map<string, number>();
  for (const [path, n] of results.flatMap((result) => leavesOf(result.counters)))
    sums.set(path, (sums.get(path) ?? 0) + n);
  expect(new Map(leavesOf(report.counters))).toEqual(sums);

  const failureHarms = report.failures.flatMap(({ harms }) => harms);
  for (const { harm, isExpected } of results.flatMap(({ violations = [] }) => violations)) {
    const isSame = (one: { harm?: unknown; isExpected?: unknown }): boolean =>
      one.harm === harm && one.isExpected === isExpected;
    expect(report.harms.some(isSame)).toBe(true);
    expect(isExpected ?? failureHarms.some(isSame)).toBe(true);
  }
  for (const { harm, rule, seed } of [...report.harms, ...failureHarms]) {
    const { violations } = results.find((result) => result.seed === seed) ?? {};
    expect(violations).toContainEqual(expect.objectContaining({ harm, rule }));
  }
}

test('in any order, every harm appears with its seed, and every counter has its sum', () => {
  const property = fc.property(soaks, ([results, shuffled]) => {
    const report = sampleSoakReport(shuffled);
    expectNothingLost(report, results);
    const { harms, failures } = sampleSoakReport(results);
    expect([report.harms, report.failures]).toEqual([harms, failures]);
  });
  fc.assert(property, { seed: 123, numRuns: 300 });
});

test('every output begins with the worst harm and its seed, and offers no damage to data', () => {
  const property = fc.property(seeds, (results) => {
    const report = sampleSoakReport(results);
    const failing = results.flatMap(({ violations = [] }) =>
      violations.filter((one) => !one.isExpected),
    );
    const worst = HARMS.find((harm) => failing.some((one) => one.harm === harm));
    fc.pre(worst !== undefined);
    const first = report.harms.find(({ isExpected }) => !isExpected) as HarmSummary;
    expect(first.harm).toBe(worst);
    const lead = `${describeHarm(first)} in seed ${first.seed}`;
    const text = renderSoakText(report, { colour: false });
    expect(text.split('\n', 2).join(' ').replace(/ +/g, ' ')).toContain(lead);
    expect(githubNoteOfSoak(report).summary.split('\n', 1)[0]).toContain(lead);
    expect([...renderSoakJunit(report, results, new SoakSummary(results))].join('')).toContain(
      lead,
    );
    const offered = report.failures.flatMap(({ acceptable = [] }) => acceptable);
    expect(offered.filter((entry) => harmsData(sampleViolation(entry).harm))).toEqual([]);
  });
  fc.assert(property, { seed: 123, numRuns: 200 });
});

test('a soak that was sharded and merged, or resumed, has the same harms and counters', () => {
  const out = temporaryFolder();
  const swarm = { pins: {}, nemeses: [], runTime: SHORT_RUNS };
  const plan = { case: 'ledger', swarm, checkDeterminism: false };
  let folders = 0;
  const property = fc.property(soaks, ([results, shuffled, cut]) => {
    const parts = [shuffled.slice(0, cut), shuffled.slice(cut)];
    const shards = parts.map((part, at) => {
      const path = join(out, `shard-${folders++}`);
      const shard = SoakFolder.create(out, path, plan, '1..12', { shard: { part: at + 1, of: 2 } });
      appendResults(shard.file(SOAK_FILES.results), part);
      return path;
    });
    const merged = mergeSoaks(shards, out, join(out, `merged-${folders++}`));

    // The first session was interrupted in a seed, which the second one runs again.
    const path = join(out, `resumed-${folders++}.ndjson`);
    const [first = [], second = []] = parts;
    const interrupted = second
      .slice(0, 1)
      .map(({ seed }) =>
        sampleResult(seed, { endedEarly: true, counters: { workload: { operations: 1 } } }),
      );
    for (const session of [[...first, ...interrupted], second]) appendResults(path, session);
    for (const stored of [[...merged.end.log], [...new ResultsLog(path)]]) {
      const report = sampleSoakReport(stored);
      expectNothingLost(report, results);
      expect(report.harms).toEqual(sampleSoakReport(results).harms);
    }
  });
  fc.assert(property, { seed: 123, numRuns: 40 });
});

function appendResults(path: string, results: readonly SeedResult[]): void {
  const log = new ResultsLog(path);
  for (const result of results) log.append(result);
  log.flush();
}
