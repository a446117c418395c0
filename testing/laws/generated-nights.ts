/** Generated violations, and the nights that have them, for the laws about failures. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import type { CheckResult } from '../../checker/checker.ts';
import { checkOf, RULES, type RuleId } from '../../rules/catalogue/index.ts';
import { violationOf } from '../../rules/violation.ts';
import { violationsOfRun } from '../../runner/signatures/violations.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { SOAK_FILES, SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { historyBefore } from '../../runner/soak/summary/soak-history.ts';
import { composeSoakReport, type SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { SHORT_RUNS } from '../../runner/soak/swarm-run-time.ts';
import { sampleEnd, sampleResult } from '../samples/sample-soak.ts';

/** Causes and symptoms of every harm, and two rules of one mechanism. */
const POSSIBLE_RULES = [
  'state.pd',
  'state.locks.selected',
  'ledger.acked-present',
  'ledger.total-zero',
  'ledger.balance-chain',
  'ledger.posting-pairs',
  'schema.indexes',
  'errors.explained',
  'progress.recovery',
  'quota.no-panic',
  'memory.baseline',
  'state.regions.data',
  'truth.outcomes',
  'tso.window',
  'raft.fresh-read',
  'state.raft.progress',
  'raft.same-log',
] as const satisfies readonly RuleId[];

/** The rules that one run violates, in order of time. */
export type FailingRules = readonly RuleId[];
export type FailingSeeds = readonly FailingRules[];

export const failingRules: fc.Arbitrary<FailingRules> = fc.uniqueArray(
  fc.constantFrom(...POSSIBLE_RULES),
  {
    minLength: 1,
    maxLength: 4,
  },
);

export const failingSeeds: fc.Arbitrary<FailingSeeds> = fc.array(failingRules, { maxLength: 3 });

/** No evidence names a transaction, so nothing links two of these violations. */
export function checksOf(run: FailingRules): CheckResult[] {
  const all = run.map((rule, atUs) => {
    const evidence = { kind: 'symptom', expected: 'none', observed: 'one' } as const;
    return { ...violationOf(rule, atUs, { message: [rule], evidence }), cause: `${rule} failed` };
  });
  return all.flatMap((first, at) => {
    const name = checkOf(first.rule);
    const [lead, ...alsoViolated] = all.filter(({ rule }) => checkOf(rule) === name);
    if (lead !== all[at]) return [];
    const counts = { examined: 1, unit: RULES[first.rule].unit };
    return { ...first, name, verdict: 'invalid', ops: [], alsoViolated, ...counts } as const;
  });
}

function resultOf(run: FailingRules, seed: string): SeedResult {
  const checks = checksOf(run);
  const [{ name: check, cause }] = checks as [CheckResult];
  const violations = violationsOfRun({ verdict: 'invalid', check, cause, checks });
  return sampleResult(seed, { outcome: 'invalid', check, cause, violations, runDir: 'runs' });
}

/** A results folder that has only what CI keeps of a soak. */
export class GeneratedNights {
  readonly out = mkdtempSync(join(tmpdir(), 'wavetank-laws-'));
  private soaks = 0;

  /** The soaks of one night have different cases, and begin an hour apart. */
  add(day: number, runs: FailingSeeds, name: 'all' | 'ledger' = 'all'): SoakReport {
    const first = 100 * ++this.soaks;
    const failed = runs.map((run, at) => resultOf(run, `${first + at}`));
    return this.addResults(day, [sampleResult('1'), ...failed], name);
  }

  addResults(
    day: number,
    results: readonly SeedResult[],
    name: 'all' | 'ledger' = 'all',
  ): SoakReport {
    const path = join(this.out, 'soak', `${name}-${day}`);
    const swarm = { pins: {}, nemeses: [], runTime: SHORT_RUNS };
    const plan = { case: name, swarm, checkDeterminism: false };
    const { record } = SoakFolder.create(this.out, path, plan, '1..9');
    const startedAt = `2026-11-${10 + day}T0${name === 'all' ? 2 : 3}:00:00.000Z`;
    writeFileSync(join(path, 'soak.json'), JSON.stringify({ ...record, startedAt }));
    const folder = SoakFolder.open(path);
    const report = composeSoakReport({
      folder,
      end: sampleEnd(results),
      history: historyBefore(this.out, folder),
      range: '1..9',
      index: '',
    });
    folder.write(SOAK_FILES.summary, JSON.stringify(report));
    return report;
  }
}

export function withNights(test: (nights: GeneratedNights) => void): void {
  const nights = new GeneratedNights();
  try {
    test(nights);
  } finally {
    rmSync(nights.out, { recursive: true });
  }
}
