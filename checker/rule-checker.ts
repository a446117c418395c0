import { type CheckResult, type HistoryChecker, unknown, valid } from './checker.ts';
import { entryOf } from './entry-of.ts';
import { runChecks } from './findings.ts';
import type { Op } from './history.ts';
import { LEDGER_F } from './ledger/ledger-ops.ts';
import { messageOf } from './mistake.ts';
import { PROGRESS_CHECK } from './progress.ts';
import type { Rule } from './rule.ts';
import { SETUP } from './workload-checker.ts';

/** Judges a history by rules that are written as functions, and by whether clients recover. */
export class RuleChecker implements HistoryChecker {
  private readonly rules: readonly (readonly [name: string, rule: Rule])[];
  private readonly history: Op[] = [];
  private readonly progress: Op[] = [];

  /** @param name of the case, which the names of its checks begin with */
  constructor(name: string, rules: Readonly<Record<string, Rule>>) {
    this.rules = Object.entries(rules).map(([rule, find]) => [`${name}.${rule}`, find]);
  }

  observe(op: Op): void {
    if (op.f === LEDGER_F.progress) this.progress.push(op);
    else if (op.f !== SETUP) this.history.push(op);
  }

  conclude(): readonly CheckResult[] {
    return [
      ...this.rules.map(([name, rule]) => this.judge(name, rule)),
      checkEachKind(this.history),
      ...runChecks(PROGRESS_CHECK, { progress: this.progress }),
    ];
  }

  private judge(name: string, rule: Rule): CheckResult {
    const { history } = this;
    if (!history.some(({ outcome }) => outcome === 'ok')) {
      return unknown(name, 'no operation succeeded');
    }
    let found: ReturnType<Rule>;
    try {
      // `condition && 'cause'` is false where TypeScript does not look.
      found = rule(history) || undefined;
    } catch (error) {
      return unknown(name, `the rule failed: ${messageOf(error)}`);
    }
    if (found === undefined) return valid(name);
    const { cause, ops = [] } = typeof found === 'string' ? { cause: found } : found;
    if (typeof cause !== 'string') {
      return unknown(
        name,
        'the rule returned neither undefined, nor a sentence, nor { cause, ops }',
      );
    }
    const first = history.find(({ index }) => index === ops[0]);
    return {
      name,
      verdict: 'invalid',
      cause,
      ops,
      ...(first === undefined ? {} : { atUs: first.completedAtUs }),
    };
  }
}

const NAME = 'progress.each-operation';
/** Failures in a row that faults alone may cause. */
const FAILURES_MAX = 10;

/**
 * Whether each kind of operation succeeded at least once. One that never does leaves the rules
 * nothing to judge, often because its SQL has a mistake.
 */
export function checkEachKind(history: readonly Op[]): CheckResult {
  const kinds = new Map<string, Op[]>();
  for (const op of history) entryOf(kinds, op.f, () => []).push(op);
  for (const [f, ops] of kinds) {
    if (ops.length < FAILURES_MAX || ops.some(({ outcome }) => outcome === 'ok')) continue;
    const latest = ops.at(-1) as Op;
    const cause = `no "${f}" succeeded in ${ops.length} attempts; the latest error was: ${latest.error}`;
    return unknown(NAME, cause, [latest.index]);
  }
  return valid(NAME);
}
