import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import { CheckGuard } from '../../rules/guard.ts';
import { defineCheck, runCheck, withFailure } from '../check.ts';
import type { CheckResult } from '../checker.ts';
import type { Counters } from '../counters.ts';
import type { Op } from '../history.ts';
import { RUN_CHECKS } from './catalogue.ts';
import type { OwnRule, RunCheck, RunFacts, StartedCheck } from './run-check.ts';

interface Running {
  readonly check: RunCheck;
  readonly guard: CheckGuard;
  /** Undefined if it has thrown at its start. */
  readonly started: StartedCheck<Counters> | undefined;
}

/** The checks of the catalogue in one run. One that throws is unknown. */
export class CatalogueChecks {
  private readonly all: readonly Running[];
  private readonly observers: readonly (readonly [CheckGuard, (op: Op) => void])[];

  constructor(checks: readonly RunCheck[] = RUN_CHECKS) {
    this.all = checks.map((check) => {
      const guard = new CheckGuard();
      return { check, guard, started: guard.run(() => check.start()) };
    });
    this.observers = this.all.flatMap(({ guard, started }) =>
      started?.observe ? [[guard, started.observe.bind(started)] as const] : [],
    );
  }

  observe(op: Op): void {
    for (const [guard, observe] of this.observers) guard.feed(observe, op);
  }

  /** The verdicts on their own rules. */
  judge(faults: readonly FaultRecord[]): CheckResult[] {
    return this.all.flatMap((one) => (one.check.rule ? judged(one, one.check.rule, faults) : []));
  }

  /** Returns the counters by row, and the checks together with any that could not count. */
  count(
    facts: RunFacts,
    checks: readonly CheckResult[],
  ): { readonly counters: Counters; readonly checks: readonly CheckResult[] } {
    const counters: Record<string, Counters> = {};
    const results = new Map<unknown, CheckResult>(checks.map((result) => [result, result]));
    for (const { check, guard, started } of this.all) {
      const own = guard.run(() => started?.count(facts));
      if (own !== undefined) counters[check.name] = own;
      if (guard.failure === undefined) continue;
      const name = check.rule?.id ?? `${check.name}.counted`;
      const known = checks.find((result) => result.name === name);
      const blank = {
        name,
        verdict: 'valid',
        cause: '',
        ops: [],
        examined: 0,
        unit: 'run',
      } as const;
      results.set(known ?? name, withFailure(known ?? blank, guard.failure));
    }
    return { counters, checks: [...results.values()] };
  }
}

/** It runs as a user's own rule does, which is not in the cluster's catalogue either. */
function judged(
  { guard, started }: Running,
  { id, unit, component }: OwnRule,
  faults: readonly FaultRecord[],
): CheckResult {
  let skipped = 0;
  const check = defineCheck(
    'case.own-rule',
    (collector) => {
      const cases = started?.judge?.(collector, faults);
      skipped = cases?.skipped ?? 0;
      return cases?.examined ?? 0;
    },
    id,
  );
  const result = withFailure(runCheck(check, undefined), guard.failure);
  const { evidence } = result;
  const located = evidence?.component === 'unknown' && { evidence: { ...evidence, component } };
  return { ...result, unit, ...located, ...(skipped > 0 && { skipped }) };
}
