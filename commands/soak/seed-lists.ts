/** The seeds of a soak for its page: added up by case, and one by one. */

import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { count } from '../../base/counted.ts';
import { groupBy } from '../../base/group-by.ts';
import { ALL_CASES } from '../../cases/index.ts';
import { linkTo } from '../../reports/html/link.ts';
import { OUTCOMES } from '../../reports/model/soak-outcome.ts';
import type { PageCase, PageSeed, SoakPageData } from '../../reports/model/soak-page.ts';
import { worst } from '../../rules/verdict.ts';
import { verdictOfOutcome } from '../../runner/soak/folder/soak-outcome.ts';
import type { CaseTotals, ListedSeed } from '../../runner/soak/summary/seed-table.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import type { SoakSummary } from '../../runner/soak/summary/soak-summary.ts';
import { FILES } from '../../runner/store/run-folder.ts';

export function seedLists(
  report: SoakReport,
  { table, seeds }: SoakSummary,
): Pick<SoakPageData, 'cases' | 'finished' | 'seedsOmitted'> {
  const byCase = groupBy([...table.cases], ([name]) => nameOfCase(report, name));
  const cases = [...byCase].map(([name, own]) =>
    caseRow(
      name,
      own.map(([, totals]) => totals),
    ),
  );
  const finished = table.listed().map((seed) => seedRow(report, seed));
  return {
    cases: cases.sort((a, b) => rankOf(b.verdict) - rankOf(a.verdict)),
    finished,
    seedsOmitted: seeds - finished.length,
  };
}

function rankOf(verdict: PageCase['verdict']): number {
  return ['valid', 'unknown', 'invalid'].indexOf(verdict);
}

function nameOfCase(report: SoakReport, recorded: string | undefined): string {
  return recorded ?? (report.case === ALL_CASES ? 'not recorded' : report.case);
}

function caseRow(name: string, parts: readonly CaseTotals[]): PageCase {
  const sum = (of: (totals: CaseTotals) => number): number =>
    parts.reduce((total, part) => total + of(part), 0);
  const seen = OUTCOMES.toReversed()
    .map((outcome) => ({ outcome, seeds: sum(({ outcomes }) => outcomes.of(outcome)) }))
    .filter(({ seeds }) => seeds > 0);
  return {
    name,
    verdict: seen.map(({ outcome }) => verdictOfOutcome(outcome)).reduce(worst),
    outcomes: seen.map(({ outcome, seeds }) => `${count(seeds)} ${outcome}`).join(', '),
    faults: sum(({ faults }) => faults),
  };
}

function seedRow(report: SoakReport, { runDir, ...listed }: ListedSeed): PageSeed {
  const page = join(report.folder, runDir, FILES.html);
  return {
    ...listed,
    case: nameOfCase(report, listed.case),
    nemeses: listed.nemeses.join(', '),
    report: runDir !== '' && existsSync(page) ? linkTo(page, report.folder) : '',
  };
}
