/** Arranges the checks of a run for a table: by subject, with the worst results first. */

import { groupBy } from '../../base/group-by.ts';
import type { ReportedCheck } from '../model/run-report.ts';
import { isNotExercised } from './check-counts.ts';

const RESULTS = ['invalid', 'unknown', 'expected', 'pending', 'valid', 'not exercised'] as const;

export interface CheckRow {
  readonly check: ReportedCheck;
  readonly result: (typeof RESULTS)[number];
  /** The finding, or a note on what was examined; empty if an earlier row has the same. */
  readonly remark: string;
  /** The earlier check that has the same remark. */
  readonly sameAs?: string;
}

export interface CheckGroup {
  readonly title: string;
  readonly rows: readonly CheckRow[];
}

/** Titles by the first part of a check's name. Any other is the name of a case, and stays. */
const TITLES: ReadonlyMap<string, string> = new Map([
  ['app', 'Application'],
  ['ledger', 'Ledger'],
  ['history', 'Timestamps'],
  ['quota', 'Memory quota'],
  ['truth', 'Clients’ results against the cluster’s state'],
  ['state', 'State of the nodes'],
  ['progress', 'Liveness'],
  ['liveness', 'Liveness'],
  ['cluster', 'Cluster'],
  ['servers', 'Cluster'],
  ['run', 'Run and faults'],
  ['faults', 'Run and faults'],
]);

/** @param isRunning whether the run is in progress, so that undecided checks are only pending */
export function checkGroups(checks: readonly ReportedCheck[], isRunning = false): CheckGroup[] {
  const isPending = ({ verdict }: ReportedCheck): boolean => isRunning && verdict === 'unknown';
  const rank = (check: ReportedCheck): number =>
    RESULTS.indexOf(isPending(check) ? 'valid' : resultOf(check));
  const titles = [...TITLES.values()];
  const order = (check: ReportedCheck): number => titles.indexOf(titleOf(check));
  const sorted = checks.toSorted((a, b) => rank(a) - rank(b) || order(a) - order(b));
  const firstWith = new Map<string, string>();
  const rowOf = (check: ReportedCheck): CheckRow => {
    if (isPending(check)) return { check, result: 'pending', remark: '' };
    const [result, remark] = [resultOf(check), remarkOf(check)];
    const sameAs = firstWith.get(remark);
    if (sameAs !== undefined) return { check, result, remark: '', sameAs };
    if (remark !== '') firstWith.set(remark, check.name);
    return { check, result, remark };
  };
  return [...groupBy(sorted, titleOf)].map(([title, own]) => ({ title, rows: own.map(rowOf) }));
}

function titleOf({ name }: ReportedCheck): string {
  const [subject = name] = name.split('.');
  return TITLES.get(subject) ?? subject;
}

function resultOf(check: ReportedCheck): CheckRow['result'] {
  if (check.verdict !== 'valid') return check.verdict;
  // This check skips only the known panic, which breaks its rule all the same.
  const hasKnownPanic = check.name === 'quota.no-panic' && Boolean(check.skipped);
  if (check.expected !== undefined || hasKnownPanic) return 'expected';
  return isNotExercised(check) ? 'not exercised' : 'valid';
}

function remarkOf({ verdict, cause, note = '', expected }: ReportedCheck): string {
  return verdict === 'valid' && expected === undefined ? note : cause;
}
