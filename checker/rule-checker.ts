import { cached } from '../base/cached.ts';
import { NO_TIME } from '../rules/violation.ts';
import { type Check, defineCheck, type Findings, runCheck, runChecks } from './check.ts';
import type { CheckResult, HistoryChecker } from './checker.ts';
import { messageOf } from './error-message.ts';
import { involved, symptom } from './evidence-parts.ts';
import type { Op } from './history.ts';
import { LEDGER_F } from './ledger/ledger-ops.ts';
import { PROGRESS_CHECK } from './progress.ts';
import type { Rule } from './rule.ts';
import { SETUP } from './workload-checker.ts';

type History = readonly Op[];

/** Operations of a violation that its evidence shows. */
const OPS_SHOWN = 6;

/** Checks a user-defined case: its own rules, and whether its clients recover. */
export class RuleChecker implements HistoryChecker {
  readonly needsWholeHistory = true;
  private readonly checks: readonly Check<History>[];
  private readonly history: Op[] = [];
  private readonly progress: Op[] = [];

  /** @param name of the case; the prefix of the names of its checks */
  constructor(name: string, rules: Readonly<Record<string, Rule>>) {
    this.checks = Object.entries(rules).map(([rule, find]) =>
      defineCheck(
        'case.own-rule',
        (findings, history: History) => applyRule(findings, history, rule, find),
        `${name}.${rule}`,
      ),
    );
  }

  observe(op: Op): void {
    if (op.f === LEDGER_F.progress) this.progress.push(op);
    else if (op.f !== SETUP) this.history.push(op);
  }

  conclude(): readonly CheckResult[] {
    return [
      ...runChecks([...this.checks, EACH_OPERATION_CHECK], this.history),
      runCheck(PROGRESS_CHECK, { progress: this.progress }),
    ];
  }
}

function applyRule(findings: Findings, history: History, name: string, rule: Rule): number {
  if (!history.some(({ outcome }) => outcome === 'ok')) {
    findings.inconclusive('no operation succeeded');
    return 0;
  }
  let found: ReturnType<Rule>;
  try {
    // In plain JavaScript, `condition && 'cause'` returns false.
    found = rule(history) || undefined;
  } catch (error) {
    findings.inconclusive(`the rule failed: ${messageOf(error)}`);
    return 0;
  }
  if (found === undefined) return history.length;
  const { cause, ops = [] } = typeof found === 'string' ? { cause: found } : found;
  if (typeof cause !== 'string') {
    findings.inconclusive('the rule must return undefined, a string or { cause, ops }');
    return 0;
  }
  const named = ops
    .slice(0, OPS_SHOWN)
    .flatMap((at) => history.find(({ index }) => index === at) ?? []);
  const transactions = named.map((op) => involved(op, 'was named by the rule'));
  findings.add(named[0]?.completedAtUs ?? NO_TIME, () => ({
    message: [cause],
    variant: cause,
    ops,
    evidence: { ...symptom(`the rule "${name}" holds`, cause), transactions },
  }));
  return history.length;
}

/** Consecutive failures that faults alone may cause. */
const FAILURES_MAX = 10;

/** An operation that never succeeds leaves the rules nothing to check. Often its SQL is wrong. */
export const EACH_OPERATION_CHECK: Check<History> = defineCheck(
  'progress.each-operation',
  (findings, history) => {
    const kinds = new Map<string, Op[]>();
    for (const op of history) cached(kinds, op.f, () => []).push(op);
    const frequent = [...kinds].filter(([, ops]) => ops.length >= FAILURES_MAX);
    findings.skipped['progress.each-operation'] += kinds.size - frequent.length;
    for (const [f, ops] of frequent) {
      if (ops.some(({ outcome }) => outcome === 'ok')) continue;
      const { index, error } = ops.at(-1) as Op;
      const cause = `no "${f}" succeeded in ${ops.length} attempts; the latest error was: ${error}`;
      findings.inconclusive(cause, [index]);
      break;
    }
    return frequent.length;
  },
);
