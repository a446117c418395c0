/**
 * The rows below a verdict. A run and a soak share them, in the terminal, on the page and in CI.
 */
import { count, counted } from '../base/counted.ts';
import { isNotExercised } from './check-counts.ts';
import { degradations } from './coverage.ts';
import type { BreachCounts, Coverage } from './model/coverage.ts';
import type { RunReport } from './model/run-report.ts';
import { isMoneyConserved } from './standing.ts';

export type ResultRow = readonly [name: string, value: string];

/** What a ledger has not checked until its table has grown enough. */
export const VERIFICATION_BREACH = 'a verification above its quota';

/** More checks than this are counted instead of named. */
const CHECKS_NAMED = 2;

/** What the counts do not say. Without it, the rows are those of valid runs. */
interface Qualifiers {
  /** Replaces `conserved`. */
  readonly money?: string | undefined;
  /** Replaces the number of panics. */
  readonly memory?: string | undefined;
  readonly remarks?: RunReport['remarks'];
  /** Of the unexplained errors. */
  readonly codes?: string | undefined;
}

export function countRows(coverage: Coverage, qualifiers: Qualifiers = {}): ResultRow[] {
  const { transfers, operations, verifications, breaches, unexplainedErrors = 0 } = coverage;
  const { money = 'conserved', memory, remarks, codes } = qualifiers;
  const work = `${counted(transfers, 'transfer')}, ${counted(verifications, 'verification')}`;
  const rows: ResultRow[] = [
    transfers + verifications > 0 || coverage.verificationBreaches
      ? ['money', `${money}: ${work}`]
      : ['workload', counted(operations, 'operation')],
    ['memory', listed([memoryOf(breaches, memory), remarks?.memory])],
    ['faults', listed([faultsOf(coverage), ...(remarks?.faults ?? [])])],
  ];
  if (unexplainedErrors === 0) return rows;
  return [...rows, ['errors', listed([`${count(unexplainedErrors)} unexplained`, codes], ': ')]];
}

function memoryOf(breaches: BreachCounts, verdict: string | undefined): string {
  const { total, panicked } = breaches;
  const all = total === 0 ? 'no quota breach' : counted(total, 'quota breach');
  if (verdict !== undefined || total === 0) return listed([verdict, all], ': ');
  // Any other panic violates a check.
  const panics = panicked === 0 ? 'no panic' : counted(panicked, 'expected panic');
  return `${panics} in ${all} (${degradations(breaches).join(', ')})`;
}

function faultsOf({ faults, excusedErrors = 0 }: Coverage): string {
  return listed([
    faults === 0 ? 'none' : `${count(faults)} took effect`,
    excusedErrors > 0 && `${counted(excusedErrors, 'error')} excused`,
  ]);
}

type Reported = Pick<RunReport, 'summary' | 'checks' | 'running' | 'remarks'>;

/** Empty for a run of release 0.2.0 or earlier, which has no counts. */
export function rowsOfRun(report: Reported): ResultRow[] {
  const { summary, checks, remarks, running } = report;
  const { coverage, errors } = summary;
  if (coverage === undefined) return [];
  const violated = (group: RegExp): string | undefined => {
    const check = checks.find(({ name, verdict }) => verdict === 'invalid' && group.test(name));
    return check && `${check.name} violated`;
  };
  const { panicked } = coverage.breaches;
  const hasPanics = panicked > 0 && summary.verdict !== 'valid';
  const rows = countRows(coverage, {
    money: violated(/^ledger\./) ?? (isMoneyConserved(report) ? undefined : 'not decided'),
    memory: violated(/^(?:quota|memory)\./) ?? (hasPanics ? counted(panicked, 'panic') : undefined),
    remarks,
    codes: errors?.unexplained.map((one) => `${one.code}×${count(one.count)}`).join(', '),
  });
  return running ? rows : [...rows, notCheckedRow(gapsOf(report))];
}

function gapsOf({ summary: { coverage, cluster, hash }, checks }: Reported): (string | false)[] {
  const open = checks.filter((check) => isNotExercised(check) || check.verdict === 'unknown');
  return [
    namedOrCounted(open.map(({ name }) => name)),
    coverage?.verificationBreaches?.total === 0 && VERIFICATION_BREACH,
    cluster === undefined && hash === '' && 'server internals',
  ];
}

export function namedOrCounted(checks: readonly string[]): string {
  return checks.length > CHECKS_NAMED ? counted(checks.length, 'check') : checks.join(', ');
}

export function notCheckedRow(gaps: readonly (string | false | undefined)[]): ResultRow {
  return ['not checked', listed(gaps) || 'none: every check was exercised'];
}

function listed(parts: readonly (string | false | undefined)[], between = '; '): string {
  return parts.filter(Boolean).join(between);
}
