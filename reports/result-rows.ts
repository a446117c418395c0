/**
 * The rows below a verdict. A run and a soak share them, in the terminal, on the page and in CI.
 */
import { count, counted } from '../base/counted.ts';
import { clock } from '../base/virtual-time.ts';
import { isNotExercised } from './check-counts.ts';
import { describeOutcomes, provokedBreaches } from './coverage.ts';
import { expectedIn } from './expected.ts';
import { growthLines, uncheckedLeaks } from './growth-lines.ts';
import type { BreachCounts, Coverage } from './model/coverage.ts';
import type { RunReport } from './model/run-report.ts';
import type { SummaryFault } from './model/run-summary.ts';
import { arePanicsExpected } from './panics.ts';
import { recoveryGap, recoveryRows } from './recovery-row.ts';
import { failedVerdict } from './row-verdicts.ts';
import { hasEndedAtViolation } from './standing.ts';
import { wordingOf } from './target-wording.ts';
import { signed } from './wording.ts';

export type ResultRow = readonly [name: string, value: string];

/** What a ledger has not checked until its table has grown enough. */
export const VERIFICATION_BREACH = 'no verification reached its quota';

/** More checks than this are counted instead of named. */
const UNEXERCISED_NAMED = 2;
const UNDECIDED_NAMED = 4;

/** What the counts do not say. Without it, the rows are those of valid runs. */
interface Qualifiers {
  /** Replaces `conserved`. */
  readonly money?: string | undefined;
  /** Replaces `no panic`. */
  readonly memory?: string | undefined;
  readonly hasUnexpectedPanics?: boolean;
  /** Replaces `panicked as expected`. */
  readonly expectedPanics?: string | undefined;
  /** All that were injected, including fault points. */
  readonly injected?: readonly SummaryFault[];
  readonly remarks?: RunReport['remarks'];
  /** Of the unexplained errors. */
  readonly codes?: string | undefined;
}

export function countRows(coverage: Coverage, qualifiers: Qualifiers = {}): ResultRow[] {
  const { transfers, operations, verifications, unexplainedErrors = 0 } = coverage;
  const { money = signed('valid', 'conserved'), injected, remarks, codes } = qualifiers;
  const work = `${counted(transfers, 'transfer')}, ${counted(verifications, 'verification')}`;
  const rows: ResultRow[] = [
    transfers + verifications > 0 || coverage.verificationBreaches
      ? ['money', `${money}: ${work}`]
      : ['workload', counted(operations, 'operation')],
    ['memory', listed([memoryOf(coverage, qualifiers), remarks?.memory])],
    ['faults', listed([faultsOf(coverage, injected), ...(remarks?.faults ?? [])])],
  ];
  if (unexplainedErrors === 0) return rows;
  return [...rows, ['errors', listed([`${count(unexplainedErrors)} unexplained`, codes], ': ')]];
}

function memoryOf(coverage: Coverage, qualifiers: Qualifiers): string {
  const { memory: verdict, hasUnexpectedPanics, remarks } = qualifiers;
  const { breaches, verificationBreaches: own } = coverage;
  if (breaches.total === 0) return listed([verdict, 'no quota breach']);
  const expected = qualifiers.expectedPanics ?? 'panicked as expected';
  const outcomes = (some: BreachCounts): string =>
    `(${describeOutcomes(some, hasUnexpectedPanics ? undefined : expected)})`;
  const all = counted(breaches.total, 'quota breach');
  const passed = signed('valid', breaches.panicked === 0 ? `no panic in ${all}` : all);
  const head = verdict === undefined ? passed : `${verdict}; ${all}`;
  if (own === undefined) return `${head} ${outcomes(breaches)}`;
  if (own.total === 0)
    return `${head} ${outcomes(breaches)}; all provoked, none by the verification`;
  const provoked = provokedBreaches(breaches, own);
  const since =
    remarks?.outgrownAtUs === undefined ? '' : ` from ${clock(remarks.outgrownAtUs)} on`;
  return listed([
    head,
    `${count(own.total)} by the verification${since} ${outcomes(own)}`,
    provoked.total > 0 && `${count(provoked.total)} provoked ${outcomes(provoked)}`,
  ]);
}

function faultsOf(
  { faults, excusedErrors = 0 }: Coverage,
  injected: readonly SummaryFault[] = [],
): string {
  const idle = injected.filter(({ fault, tookEffect }) => fault !== 'point' && !tookEffect).length;
  const outOf = idle > 0 ? ` of ${count(faults + idle)}` : '';
  const parts = listed([
    faults + idle > 0 && `${count(faults)}${outOf} took effect`,
    describeFiredPoints(injected),
    excusedErrors > 0 && `${counted(excusedErrors, 'error')} caused by faults`,
  ]);
  return parts || 'none';
}

/** `3 fault points fired`, each counted once however often it was on; empty if none did. */
export function describeFiredPoints(
  injected: readonly Pick<SummaryFault, 'fault' | 'target' | 'tookEffect'>[],
): string {
  const fired = injected.filter(({ fault, tookEffect }) => fault === 'point' && tookEffect);
  const { size } = new Set(fired.map(({ target }) => target));
  return size === 0 ? '' : `${counted(size, 'fault point')} fired`;
}

type Reported = Pick<RunReport, 'summary' | 'checks' | 'running' | 'remarks'>;

/** Empty for a run without counts. */
export function rowsOfRun(report: Reported): ResultRow[] {
  const { summary, checks, remarks, running } = report;
  const { coverage, errors } = summary;
  if (coverage === undefined) return [];
  const rows = countRows(coverage, {
    money: failedVerdict('money', report),
    memory: failedVerdict('memory', report),
    hasUnexpectedPanics: !arePanicsExpected(summary),
    expectedPanics: expectedIn(checks).length === 0 ? wordingOf(summary).expectedPanics : undefined,
    injected: summary.faults,
    remarks,
    codes: errors?.unexplained.map((one) => `${one.code}×${count(one.count)}`).join(', '),
  });
  rows.push(...recoveryRows(coverage));
  if (remarks?.loaded) rows.push(['loaded', remarks.loaded]);
  const growth = listed(growthLines(summary.servers?.growth));
  if (growth) rows.push(['growth', growth]);
  // The findings have a list of their own.
  const expected = expectedIn(checks).filter(
    (one) => !summary.findings?.some(({ signature }) => signature === one),
  );
  if (expected.length > 0) rows.push(['expected', listed(expected)]);
  return running ? rows : [...rows, ...undecidedRows(checks), notCheckedRow(gapsOf(report))];
}

function undecidedRows(checks: Reported['checks']): ResultRow[] {
  const names = checks.filter(({ verdict }) => verdict === 'unknown').map(({ name }) => name);
  if (names.length === 0) return [];
  if (hasEndedAtViolation(checks))
    return [
      ['undecided', `${counted(names.length, 'check')}, because the violation ended the run`],
    ];
  const more = names.length > UNDECIDED_NAMED && `${names.length - UNDECIDED_NAMED} more`;
  return [['undecided', listed([names.slice(0, UNDECIDED_NAMED).join(', '), more], ' and ')]];
}

function gapsOf({ summary, checks }: Reported): (string | false | undefined)[] {
  const unexercised = checks.filter((check) => isNotExercised(check) && !check.isCutShort);
  const { length: cutShort } = checks.filter(({ isCutShort }) => isCutShort);
  return [
    cutShort > 0 && `an expected violation left ${counted(cutShort, 'check')} undecided`,
    describeUnexercised(unexercised.map(({ name }) => name)),
    recoveryGap(summary.coverage?.recovery, summary.recovery),
    summary.coverage?.verificationBreaches?.total === 0 && VERIFICATION_BREACH,
    uncheckedLeaks(checks),
    wordingOf(summary).gap,
  ];
}

export function describeUnexercised(checks: readonly string[]): string {
  const which =
    checks.length > UNEXERCISED_NAMED ? counted(checks.length, 'check') : checks.join(' and ');
  return which && `${which} had nothing to examine`;
}

export function notCheckedRow(gaps: readonly (string | false | undefined)[]): ResultRow {
  return ['not checked', listed(gaps) || 'none'];
}

function listed(parts: readonly (string | false | undefined)[], between = '; '): string {
  return parts.filter(Boolean).join(between);
}
