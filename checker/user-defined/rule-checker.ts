import { groupBy } from '../../base/group-by.ts';
import { HARMS } from '../../rules/harm.ts';
import { variantOfText } from '../../rules/identity.ts';
import {
  CHECKER_FAILED,
  type Check,
  type CheckCollector,
  defineCheck,
  runCheck,
  runChecks,
} from '../check.ts';
import type { CheckResult, HistoryChecker } from '../checker.ts';
import { messageOf } from '../errors/error-message.ts';
import { involved, symptom } from '../evidence-parts.ts';
import type { Op } from '../history.ts';
import type { HistoryCut } from '../invocations.ts';
import { LEDGER_F, type ProgressValue } from '../ledger/ledger-ops.ts';
import { MAY_EXPLAIN, MISSING_OPERATIONS } from '../missing-writes.ts';
import { FINAL_READER, PROGRESS_CHECK } from '../progress.ts';
import { SETUP } from '../workload/workload-checker.ts';
import { describeAssertion, hasFailedAssertion, isFailedAssertion } from './assertion.ts';
import type { Breach, Rule } from './rule.ts';

type History = readonly Op[];
type Found = Breach & Required<Pick<Breach, 'ops'>>;

/** Operations of a violation that its evidence shows. */
const OPS_SHOWN = 6;
/** A message that quotes its data may differ in every operation. */
const ASSERTIONS_KEPT = 20;

const MISSING_FINAL_READS = `the run ended before its final reads, ${MAY_EXPLAIN}`;

/** Checks a user-defined case: its own rules, and whether its clients recover. */
export class RuleChecker implements HistoryChecker {
  readonly needsWholeHistory = true;
  private readonly checks: readonly Check<History>[];
  private readonly history: Op[] = [];
  private readonly progress: Op[] = [];
  /** Why the violation of a rule would prove nothing, if the history is partial. */
  private doubt: string | undefined = undefined;

  /**
   * @param name of the case; the prefix of the names of its checks
   * @param finalReads how many the case has
   */
  constructor(
    private readonly name: string,
    rules: Readonly<Record<string, Rule>>,
    private readonly finalReads = 0,
  ) {
    this.checks = Object.entries(rules).map(([rule, find]) =>
      defineCheck(
        'case.own-rule',
        (collector, history: History) => applyRule(collector, history, rule, find, this.doubt),
        `${name}.${rule}`,
      ),
    );
  }

  observe(op: Op): void {
    if (op.f === LEDGER_F.progress) this.progress.push(op);
    else if (op.f !== SETUP) this.history.push(withJepsenType(op));
  }

  conclude(cut?: HistoryCut): readonly CheckResult[] {
    this.doubt = cut && this.doubtAbout(cut);
    return [
      ...runChecks([...this.assertionChecks(), ...this.checks, EACH_OPERATION_CHECK], this.history),
      runCheck(PROGRESS_CHECK, { progress: this.progress }),
    ];
  }

  /** A rule is a user's code, which may rely on any operation that a whole run has. */
  private doubtAbout({ completeUntilUs }: HistoryCut): string | undefined {
    const done = this.progress.filter(
      ({ value }) => (value as ProgressValue | undefined)?.client === FINAL_READER,
    );
    if (done.length < this.finalReads) return MISSING_FINAL_READS;
    // No operation is in flight after the last final read.
    const isWhole = done.length > 0 || completeUntilUs === Number.POSITIVE_INFINITY;
    return isWhole ? undefined : MISSING_OPERATIONS;
  }

  /** Assertions inside operations are visible only when they fail. */
  private assertionChecks(): Check<History>[] {
    const failed = groupBy(this.history.filter(hasFailedAssertion), ({ error = '' }) =>
      variantOfText(error),
    );
    if (failed.size === 0) return [];
    const run = (collector: CheckCollector, history: History): number => {
      for (const [{ error = '', index }] of [...failed.values()].slice(0, ASSERTIONS_KEPT)) {
        const breach = { cause: error, ops: [index] };
        report(collector, history, breach, 'every assertion holds', 'made the assertion');
      }
      if (failed.size > ASSERTIONS_KEPT)
        collector.inconclusive(`more than ${ASSERTIONS_KEPT} different assertions failed`);
      return history.length;
    };
    return [defineCheck('case.own-rule', run, `${this.name}.assertions`)];
  }
}

/** A rule that asks for Jepsen's `op.type` would otherwise match nothing, and always pass. */
function withJepsenType(op: Op): Op {
  return Object.defineProperty({ ...op }, 'type', { value: op.outcome });
}

/** The end of a sentence; empty without an error. Errors that have a code are counted by it. */
function mostFrequentError(ops: History): string {
  const errors = ops.flatMap(({ error }) => error || []);
  const byCode = groupBy(errors, (error) => /^\d+/.exec(error)?.[0] ?? error);
  const [most] = [...byCode.values()].sort((a, b) => b.length - a.length);
  return most === undefined ? '' : `; the most frequent error was: ${most.at(-1)}`;
}

function applyRule(
  collector: CheckCollector,
  history: History,
  name: string,
  rule: Rule,
  doubt: string | undefined,
): number {
  if (!history.some(({ outcome }) => outcome === 'ok')) {
    collector.inconclusive(`no operation succeeded${mostFrequentError(history)}`);
    return 0;
  }
  const found = evaluate(rule, history);
  if (found === undefined) return history.length;
  if ('problem' in found) {
    collector.inconclusive(found.problem);
    return 0;
  }
  if (doubt !== undefined) {
    collector.inconclusive(`${doubt}: ${found.cause}`, found.ops);
    return 0;
  }
  const expected = `the rule "${name}" holds`;
  if (found.ops.length > 0) report(collector, history, found, expected, 'was named by the rule');
  else {
    const located = { ...found, ops: [turningPoint(rule, history, found.cause).index] };
    report(collector, history, located, expected, 'ends a part of the history that already fails');
  }
  return history.length;
}

function evaluate(rule: Rule, history: History): Found | { readonly problem: string } | undefined {
  let found: unknown;
  try {
    // A copy, because a rule may sort it.
    found = rule([...history]);
  } catch (error) {
    if (isFailedAssertion(error)) return { cause: describeAssertion(error), ops: [] };
    return { problem: `${CHECKER_FAILED}: your rule threw an exception: ${messageOf(error)}` };
  }
  if (found === undefined || found === null || found === '') return undefined;
  if (typeof found === 'string') return { cause: found, ops: [] };
  const {
    cause,
    ops = [],
    harm,
  } = found as Pick<Breach, 'harm'> & { cause?: unknown; ops?: readonly (number | Op)[] };
  if (typeof cause === 'string') {
    if (harm !== undefined && !HARMS.includes(harm)) {
      const known = HARMS.map((one) => `'${one}'`).join(', ');
      return { problem: `the rule found "${cause}", but its harm is not one of ${known}` };
    }
    const indices = [ops].flat().map((op) => (typeof op === 'number' ? op : op?.index));
    return { cause, ops: [...new Set(indices)].filter(Number.isInteger), ...(harm && { harm }) };
  }
  // The rejection of an async rule would otherwise end the process.
  (found as { catch?(ignore: () => void): unknown }).catch?.(() => {});
  const got =
    typeof found === 'object' ? `an instance of ${found.constructor?.name}` : String(found);
  return {
    problem: `the rule must return undefined, a string or { cause, ops }, but returned ${got}; write: isViolated ? 'what is wrong' : undefined`,
  };
}

/** For a rule that names no operation: bisects for one with which the same cause appears. */
function turningPoint(rule: Rule, history: History, cause: string): Op {
  let [passing, failing] = [0, history.length];
  while (failing - passing > 1) {
    const middle = Math.floor((passing + failing) / 2);
    const found = evaluate(rule, history.slice(0, middle));
    if (found !== undefined && 'cause' in found && found.cause === cause) failing = middle;
    else passing = middle;
  }
  return history[failing - 1] as Op;
}

function report(
  collector: CheckCollector,
  history: History,
  { cause, ops, harm }: Found,
  expected: string,
  role: string,
): void {
  const named = ops
    .slice(0, OPS_SHOWN)
    .flatMap((at) => history.find(({ index }) => index === at) ?? []);
  const transactions = named.map((op) => involved(op, role));
  const ends = (named.length > 0 ? named : history.slice(-1)).map((op) => op.completedAtUs);
  collector.addInOrder(Math.max(...ends), {
    message: [cause],
    variant: cause,
    ...(harm && { harm }),
    ops,
    evidence: { ...symptom(expected, cause), transactions },
  });
}

/** Consecutive failures that faults alone may cause. */
const FAILURES_MAX = 10;

/** An operation that never succeeds leaves the rules nothing to check. Often its SQL is wrong. */
export const EACH_OPERATION_CHECK: Check<History> = defineCheck(
  'progress.each-operation',
  (collector, history) => {
    const kinds = groupBy(history, ({ f }) => f);
    const frequent = [...kinds].filter(([, ops]) => ops.length >= FAILURES_MAX);
    collector.skipped['progress.each-operation'] += kinds.size - frequent.length;
    for (const [f, ops] of frequent) {
      if (ops.some(({ outcome }) => outcome === 'ok')) continue;
      const { index } = ops.at(-1) as Op;
      const cause = `no "${f}" succeeded in ${ops.length} attempts${mostFrequentError(ops)}`;
      collector.inconclusive(cause, [index]);
      break;
    }
    return frequent.length;
  },
);
