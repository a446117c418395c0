/** The seeds of a soak for its page: added up by case, and one by one. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { count } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import { linkTo } from '../../reports/html/link.ts';
import { OUTCOMES } from '../../reports/model/soak-outcome.ts';
import type { PageCase, PageSeed, SoakPageData } from '../../reports/model/soak-page.ts';
import { shortened } from '../../reports/terminal/terminal.ts';
import { worst } from '../../rules/verdict.ts';
import { ALL_CASES } from '../../runner/soak/all-cases.ts';
import type { SeedResult } from '../../runner/soak/folder/results-log.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { FILES } from '../../runner/store/run-folder.ts';

/** About a megabyte of the page. */
const SEEDS_LISTED = 5000;

export function seedLists(
  report: SoakReport,
  results: readonly SeedResult[],
): Pick<SoakPageData, 'cases' | 'finished' | 'seedsOmitted'> {
  const worstFirst = results.toSorted(
    (a, b) => OUTCOMES.indexOf(b.outcome) - OUTCOMES.indexOf(a.outcome),
  );
  const byCase = groupBy(worstFirst, (result) => caseOfSeed(report, result));
  const finished = worstFirst.slice(0, SEEDS_LISTED).map((result) => seedRow(report, result));
  return {
    cases: [...byCase].map(([name, own]) => caseRow(name, own)),
    finished,
    seedsOmitted: results.length - finished.length,
  };
}

function caseOfSeed(report: SoakReport, { reach }: SeedResult): string {
  return reach?.case ?? (report.case === ALL_CASES ? 'not recorded' : report.case);
}

function caseRow(name: string, results: readonly SeedResult[]): PageCase {
  const sum = (of: (result: SeedResult) => number | undefined): number =>
    results.reduce((total, result) => total + (of(result) ?? 0), 0);
  const byOutcome = [...groupBy(results, ({ outcome }) => outcome)];
  return {
    name,
    verdict: results.map(({ verdict }) => verdict).reduce(worst),
    outcomes: byOutcome.map(([outcome, { length }]) => `${count(length)} ${outcome}`).join(', '),
    operations: sum(({ reach }) => reach?.operations),
    faults: sum(({ reach }) => reach?.faults),
    seconds: sum(({ simulatedSeconds }) => simulatedSeconds),
  };
}

function seedRow(report: SoakReport, result: SeedResult): PageSeed {
  const { seed, verdict, outcome, target = '', nemeses, check, cause, runDir } = result;
  const page = join(report.folder, runDir, FILES.html);
  return {
    seed,
    verdict,
    outcome,
    case: caseOfSeed(report, result),
    target,
    nemeses: nemeses.join(', '),
    cause: outcome === 'valid' ? '' : shortened(`${check}: ${cause}`),
    report: runDir !== '' && existsSync(page) ? linkTo(page, report.folder) : '',
  };
}
