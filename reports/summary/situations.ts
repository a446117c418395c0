/** Which situations arose in a run or in the seeds of a soak, and the row *not checked*. */
import { formatFlags } from '../../base/format-command.ts';
import type { Counters } from '../../checker/counters.ts';
import { declarationOf, RUN_CHECKS } from '../../checker/rows/catalogue.ts';
import type { ResultRow } from '../../checker/rows/run-check.ts';
import {
  type Provocation,
  SITUATION_NAMES,
  SITUATIONS,
  type SituationCounts,
  type SituationDeclaration,
  type SituationName,
} from '../../rules/situations.ts';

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

/** The name of a situation, what it is, and the settings that make it arise. */
function describeSituation(name: SituationName): string {
  const { text, provoke }: SituationDeclaration = SITUATIONS[name];
  const needs = provoke ? `, which needs ${provocationAsFlags(provoke)}` : '';
  return `${name} (${text})${needs}`;
}

/** Further situations are only counted, and are named in the details. */
const NAMED = 6;
/** With so few, the row has room for the settings that provoke each. */
const ADVISED = 2;

/** Ends the row if it has further situations. A page has a link in its place. */
export const IN_THE_REPORT = ' in the report';

/** @param limits what the target cannot show, in words */
export function notCheckedRow(
  examined: Examined,
  limits: readonly (string | undefined)[] = [],
): ResultRow {
  const counts = countSituations(examined);
  const missing = SITUATION_NAMES.filter((name) => counts[name] === 0);
  // Counting a single one would take as much room as naming it.
  const named = missing.length > NAMED + 1 ? missing.slice(0, NAMED) : missing;
  const others = missing.length - named.length;
  const listed = missing.length <= ADVISED ? named.map(withAdvice) : [named.join(', ')];
  const line = [...limits, ...listed].filter(Boolean).join('; ') || 'nothing';
  const { unexercised } = examined;
  const details = [
    ...missing.map((name) => describeSituation(name)),
    ...(unexercised.length === 0
      ? []
      : [`checks that had nothing to examine: ${unexercised.join(', ')}`]),
  ];
  return {
    name: 'not checked',
    lines: [others === 0 ? line : `${line}, and ${others} more${IN_THE_REPORT}`],
    ...(details.length > 0 && { details }),
  };
}

function withAdvice(name: SituationName): string {
  const { provoke }: SituationDeclaration = SITUATIONS[name];
  return provoke ? `${name} (needs ${provocationAsFlags(provoke)})` : name;
}
