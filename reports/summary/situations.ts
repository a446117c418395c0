/** Which situations arose in a run or in the seeds of a soak, and the table that says so. */

import { formatFlags } from '../../base/format-command.ts';
import type { Counters } from '../../checker/counters.ts';
import { mechanismsIn, verdictOfMechanism } from '../../checker/quota/mechanism-counts.ts';
import {
  MEMORY_MECHANISMS,
  type MechanismName,
  type MemoryMechanism,
} from '../../checker/quota/memory-mechanisms.ts';
import { formatTimes } from '../../checker/quota/pressure-words.ts';
import { declarationOf, RUN_CHECKS } from '../../checker/rows/catalogue.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import {
  type Provocation,
  SITUATION_NAMES,
  SITUATIONS,
  type SituationCounts,
  type SituationName,
} from '../../rules/situations.ts';
import type { VerdictKind } from '../../rules/verdict.ts';
import { countersOf } from '../model/result-counters.ts';
import type { RunReport } from '../model/run-report.ts';
import type { SituationRow } from '../model/situation-row.ts';
import { isNotExercised } from './check-counts.ts';

export interface Examined {
  readonly counters: Counters;
  /** The checks that examined a case. */
  readonly exercised?: Iterable<string>;
  /** The checks that had nothing to examine. */
  readonly unexercised: readonly string[];
}

/** The subject of checks counts as 1 if each of them has examined a case. */
export function countSituations(examined: Examined): SituationCounts {
  const { counters, exercised = [], unexercised } = examined;
  const counts: { [Name in SituationName]?: number } = {};
  for (const subject of subjectsOf(exercised)) counts[subject] = 1;
  for (const subject of subjectsOf(unexercised)) counts[subject] = 0;
  const ofRows = RUN_CHECKS.map((check) => {
    const own = counters[check.name] as Counters | undefined;
    return own && check.situations?.(own);
  });
  return Object.assign(counts, ...ofRows);
}

function subjectsOf(checks: Iterable<string>): SituationName[] {
  return [...checks].map((name) => declarationOf(name)?.subject ?? 'own-rules');
}

/** `--nemesis=mix`, or `the case bank`. */
export function provocationAsFlags({ case: name, ...flags }: Provocation): string {
  return [name && `the case ${name}`, formatFlags(flags)].filter(Boolean).join(' with ');
}

/** By the name of a situation that did not arise: the flags that the run lacks for it. */
export type SituationAdvice = Readonly<Partial<Record<SituationName, string>>>;

/** The situations that a row has counted, and those that never arose. What arose comes first. */
export function situationRows(
  examined: Examined,
  advice: SituationAdvice = {},
  isSimulated = true,
): SituationRow[] {
  const counts = countSituations({ ...examined, exercised: [] });
  const mechanisms = new Map(mechanismsIn(countersOf(examined).memory?.mechanisms));
  const rows = SITUATION_NAMES.flatMap((name): SituationRow | [] => {
    const times = counts[name];
    if (times === undefined) return [];
    const row = { name, what: SITUATIONS[name].text, howOften: formatTimes(times), remark: '' };
    const mechanism = mechanisms.get(name as MechanismName);
    const verdict = mechanism && verdictOfMechanism(mechanism);
    if (verdict === 'not visible') return { ...row, howOften: 'not visible', remark: HIDDEN };
    if (verdict !== undefined) {
      const { unseenOnServers }: MemoryMechanism = MEMORY_MECHANISMS[name as MechanismName];
      const isPartial = verdict === 'valid' && !isSimulated && unseenOnServers !== undefined;
      const remark = isPartial ? `real servers do not show ${unseenOnServers}` : '';
      return { ...row, ...(times === 0 && { howOften: NEVER }), verdict, remark };
    }
    return times > 0 ? row : { ...row, howOften: NEVER, remark: advice[name] ?? '' };
  });
  return rows.toSorted((a, b) => Number(isUntested(a)) - Number(isUntested(b)));
}

const NEVER = 'never';
const HIDDEN = 'it shows only in a ledger on servers that Wavetank has started';

function isUntested({ howOften, verdict }: SituationRow): boolean {
  return howOften === NEVER && verdict === undefined;
}

export const HELD: Readonly<Record<VerdictKind, string>> = {
  valid: 'held',
  invalid: 'did not hold',
  unknown: 'not decided',
};

/** The table as a row, which the terminal shows only with `--verbose`. */
export function testedRow(rows: readonly SituationRow[]): ResultRow {
  const details = rows.map(({ what, howOften, verdict, remark }) => {
    const facts = [howOften, verdict && HELD[verdict], remark].filter(Boolean);
    return `${what}: ${facts.join('; ')}`;
  });
  return { name: 'tested', lines: [], details };
}

/** The table of a run. */
export function situationsOfRun({
  summary,
  checks,
  remarks,
  running,
}: Pick<RunReport, 'summary' | 'checks' | 'remarks' | 'running'>): SituationRow[] {
  if (running || summary.counters.rows === undefined) return [];
  const unexercised = checks.filter((check) => isNotExercised(check) && !check.isCutShort);
  return situationRows(
    { counters: summary.counters, unexercised: unexercised.map(({ name }) => name) },
    remarks?.advice,
    summary.servers === undefined,
  );
}
