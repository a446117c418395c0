import { cached } from '../../base/cached.ts';
import { APPLICATION_RULES } from '../../rules/catalogue/application.ts';
import { idsOf } from '../../rules/catalogue/index.ts';
import { CHECKER_FAILED, type CheckCollector, defineCheck, runCheck, runChecks } from '../check.ts';
import type { CheckResult, HistoryChecker } from '../checker.ts';
import type { Op } from '../history.ts';
import { EACH_OPERATION_CHECK } from '../user-defined/rule-checker.ts';
import {
  type ApplicationCheck,
  EXAMINED,
  type ExaminedRecord,
  VERDICT,
  type VerdictRecord,
} from './records.ts';

interface Observations {
  readonly found: ReadonlyMap<ApplicationCheck, readonly VerdictRecord[]>;
  /** Undefined if the run ended early. */
  readonly examined: ExaminedRecord | undefined;
}

export const APPLICATION_CHECKS = idsOf(APPLICATION_RULES).map((id) =>
  defineCheck(id, (collector, observations: Observations) =>
    report(id.slice('app.'.length) as ApplicationCheck, collector, observations),
  ),
);

function report(
  check: ApplicationCheck,
  collector: CheckCollector,
  observations: Observations,
): number {
  const { found, examined } = observations;
  const records = found.get(check);
  const { cases = 0, note } = examined?.[check] ?? {};
  collector.note = note;
  if (records === undefined) return cases;
  const [distortion] = found.get('sql') ?? found.get('repeatable') ?? [];
  for (const record of records) {
    if ('doubt' in record) {
      if (record.doubt.startsWith(CHECKER_FAILED)) collector.failure ??= record.doubt;
      else collector.inconclusive(record.doubt);
    } else {
      const { cause, ...rest } = record.violation;
      const reason = `${cause}; this may be an effect of app.${distortion?.check}`;
      if (distortion === undefined) collector.addInOrder(record.atUs, rest);
      else collector.inconclusive(reason, rest.ops);
    }
  }
  return Math.max(1, cases);
}

/** Reports the observations that a run of an application has recorded in its history. */
export class ApplicationChecker implements HistoryChecker {
  private readonly found = new Map<ApplicationCheck, VerdictRecord[]>();
  private examined: ExaminedRecord | undefined = undefined;
  private readonly requests: Op[] = [];

  observe(op: Op): void {
    if (op.f === EXAMINED) this.examined = op.value as ExaminedRecord;
    else if (op.f !== VERDICT) this.requests.push(op);
    else {
      const record = op.value as VerdictRecord;
      cached(this.found, record.check, () => []).push(record);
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
