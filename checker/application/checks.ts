import { type Check, type Findings, runCheck, runChecks } from '../check.ts';
import type { CheckResult, HistoryChecker } from '../checker.ts';
import type { Op } from '../history.ts';
import { EACH_OPERATION_CHECK } from '../rule-checker.ts';
import {
  type ApplicationCheck,
  EXAMINED,
  type ExaminedRecord,
  FINDING,
  type FindingRecord,
} from './records.ts';

interface Observations {
  readonly found: ReadonlyMap<ApplicationCheck, FindingRecord>;
  /** Undefined if the run ended early. */
  readonly examined: ExaminedRecord | undefined;
}

/** The checks of the simulation come first: if one of them is unknown, it explains the rest. */
const RULES: Readonly<Record<ApplicationCheck, readonly [rule: string, unit: string]>> = {
  sql: ['Wavetank simulates every statement that the application sent', 'statement'],
  repeatable: ['the application used no real I/O that the seed does not control', 'process'],
  'no-crash': ['no instance exits, or has an uncaught exception or rejection', 'process'],
  answers: ['every request returns or throws, at the latest 5 min after the last fault', 'request'],
  recovers: ['every client succeeds again within 5 min after the last fault', 'client'],
  'no-leaked-connection': ['every connection of a request is released or closed', 'connection'],
  'no-open-transaction': ['no transaction stays open after the last request', 'transaction'],
  'no-nested-begin': [
    'no BEGIN is sent inside a transaction, which would commit it',
    'transaction',
  ],
  check: ["the application's own check of its rows and its history passes", 'request'],
};

export const APPLICATION_CHECKS: readonly Check<Observations>[] = Object.entries(RULES).map(
  ([check, [rule, unit]]) => ({
    name: `app.${check}`,
    rule,
    unit,
    run: (findings, observations) => report(check as ApplicationCheck, findings, observations),
  }),
);

function report(check: ApplicationCheck, findings: Findings, observations: Observations): number {
  const { found, examined } = observations;
  const record = found.get(check);
  const { cases = 0, note } = examined?.[check] ?? {};
  findings.note = note;
  if (record === undefined) return cases;
  const distortion = found.get('sql') ?? found.get('repeatable');
  if ('doubt' in record) findings.inconclusive(record.doubt);
  else if (distortion === undefined) findings.add(record.atUs, () => record.violation);
  else {
    const { cause, ops } = record.violation;
    findings.inconclusive(`${cause}; this may be an effect of app.${distortion.check}`, ops);
  }
  return Math.max(1, cases);
}

/** Reports the observations that a run of an application has recorded in its history. */
export class ApplicationChecker implements HistoryChecker {
  private readonly found = new Map<ApplicationCheck, FindingRecord>();
  private examined: ExaminedRecord | undefined = undefined;
  private readonly requests: Op[] = [];

  observe(op: Op): void {
    if (op.f === EXAMINED) this.examined = op.value as ExaminedRecord;
    else if (op.f !== FINDING) this.requests.push(op);
    else {
      const record = op.value as FindingRecord;
      this.found.set(record.check, record);
    }
  }

  conclude(): readonly CheckResult[] {
    const { found, examined } = this;
    const results = runChecks(APPLICATION_CHECKS, { found, examined }).map((result) =>
      examined === undefined && result.verdict === 'valid'
        ? { ...result, verdict: 'unknown' as const, cause: 'the run ended before its checks' }
        : result,
    );
    return [...results, runCheck(EACH_OPERATION_CHECK, this.requests)];
  }
}
