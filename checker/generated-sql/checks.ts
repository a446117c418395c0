/**
 * The checks of the case `generated-sql`. Its clients compare each response at once, because the
 * next statement depends on the state of the model. The checks report those comparisons.
 */

import { say } from '../../rules/message.ts';
import type { ObservedViolation, StatedViolation } from '../../rules/violation.ts';
import { type Check, defineCheck, runCheck, runChecks } from '../check.ts';
import type { CheckResult, HistoryChecker } from '../checker.ts';
import { alarmViolation } from '../contract/alarms.ts';
import { variantOf } from '../contract/contract-checker.ts';
import { folderNameOf, signatureOf } from '../contract/signature.ts';
import type { Op } from '../history.ts';
import { LEDGER_F } from '../ledger/ledger-ops.ts';
import { PROGRESS_CHECK } from '../progress.ts';
import {
  type Counter,
  type Mismatch,
  OVERCOUNT,
  SCRIPT,
  type ScriptValue,
  type SqlCheck,
  type SqlValue,
  wrongUnderQuota,
} from './records.ts';
import { TokenWriters } from './token-writers.ts';

interface Comparisons {
  readonly counts: Map<Counter, number>;
  readonly mismatches: { readonly op: Op; readonly mismatch: Mismatch }[];
  readonly scripts: Map<SqlCheck, ScriptValue>;
  readonly writers: TokenWriters;
}

interface Wording {
  /** Starts the cause of a violation. */
  readonly violation: string;
  /** The origins of the expected and the observed rows. */
  readonly compared: string;
  /** The counters that its note reports. */
  readonly notes: readonly (readonly [Counter, string])[];
}

const WORDING: Readonly<Record<SqlCheck, Wording>> = {
  writes: {
    violation: "a write's outcome differs from the reference model",
    compared: '',
    notes: [
      ['violations', 'violated a constraint'],
      ['cancelledWrites', 'more were cancelled by a quota'],
      ['overcounted', `met ${OVERCOUNT}`],
    ],
  },
  contents: {
    violation: "a table's rows differ from the reference model",
    compared: 'the reference model and the table',
    notes: [['doubts', 'after a commit with an unknown outcome']],
  },
  results: {
    violation: "a query's result differs from the reference model",
    compared: 'the reference model and the server',
    notes: [['unsupported', 'more used SQL that the server lacks']],
  },
  plans: {
    violation: "a query's result changes with its plan",
    compared: 'the query without and with hints',
    notes: [],
  },
  partitions: {
    violation: "a query's result changes when a table is partitioned by a condition",
    compared: 'the query on the table and on its three parts',
    notes: [['rejected', 'not compared: the server rejected a function call']],
  },
  quota: {
    violation: "a query's result changes with its memory limit",
    compared: 'the query with ample and with little memory',
    notes: [
      ['spilled', 'spilled to disk'],
      ['cancelled', 'more were cancelled'],
    ],
  },
  conflicts: {
    violation: 'concurrent writes to the shared table gave an impossible result',
    compared: '',
    notes: [],
  },
};

/** The counters of cases that were left out. */
const SKIPS = [
  ['cancelledWrites', 'generated-sql.writes'],
  ['unsupported', 'generated-sql.results'],
  ['rejected', 'generated-sql.partitions'],
  ['cancelled', 'generated-sql.quota'],
] as const;

function checkOf(check: SqlCheck): Check<Comparisons> {
  const { notes } = WORDING[check];
  return defineCheck(`generated-sql.${check}`, (collector, seen) => {
    const { counts, mismatches } = seen;
    for (const { op, mismatch } of mismatches) {
      if (mismatch.check !== check) continue;
      collector.add(op.completedAtUs, violationOf(op, mismatch, seen));
    }
    const remarks = notes.flatMap(([counter, text]) =>
      counts.has(counter) ? `${counts.get(counter)} ${text}` : [],
    );
    if (remarks.length > 0) collector.note = remarks.join('; ');
    for (const [counter, rule] of SKIPS) {
      if (rule === `generated-sql.${check}`) collector.skipped[rule] += counts.get(counter) ?? 0;
    }
    return counts.get(check) ?? 0;
  });
}

export const GENERATED_SQL_CHECKS = (Object.keys(WORDING) as SqlCheck[]).map(checkOf);

/** The rule that a mismatch violates, and its variant. */
export function identityOfMismatch(
  mismatch: Mismatch,
): Pick<ObservedViolation, 'rule' | 'variant'> {
  const { check, observed, code } = mismatch;
  const wrong = wrongUnderQuota(mismatch);
  const alarm = alarmViolation({ error: /^error (.*)/s.exec(observed)?.[1] ?? '' });
  return {
    rule: `generated-sql.${check}`,
    ...(code !== undefined && { variant: String(code) }),
    ...(wrong && variantOf(wrong)),
    ...(alarm && { variant: folderNameOf(signatureOf(alarm)) }),
  };
}

function violationOf(op: Op, mismatch: Mismatch, seen: Comparisons): StatedViolation {
  const { check, sql, expected, observed, rows } = mismatch;
  const script = seen.scripts.get(check);
  const transactions = seen.writers.involvedIn(op, mismatch);
  const { violation, compared } = WORDING[check];
  const lines = script?.lines;
  const saved = lines ?? script?.unreduced;
  const { variant } = identityOfMismatch(mismatch);
  const remark = script && !lines ? '; it did not recur when its statements were repeated' : '';
  return {
    message: say`${violation}: expected ${{ value: expected }}, got ${{ value: observed }}${remark}`,
    ...(variant !== undefined && { variant }),
    ops: transactions.flatMap((one) => one.op ?? []),
    evidence: {
      kind: 'symptom',
      // A mismatch that needs faults or other clients may come from any layer.
      component: lines === undefined ? 'unknown' : check === 'quota' ? 'memory' : 'sql',
      expected,
      observed,
      statement: { sql },
      transactions,
      ...(rows && { rows: { ...rows, title: compared } }),
      ...(saved && { script: saved }),
    },
  };
}

export class GeneratedSqlChecker implements HistoryChecker {
  private readonly progress: Op[] = [];
  private readonly met = new Set<string>();
  private readonly seen: Comparisons = {
    counts: new Map(),
    mismatches: [],
    scripts: new Map(),
    writers: new TokenWriters(),
  };

  observe(op: Op): void {
    const { seen } = this;
    if (op.f === LEDGER_F.progress) this.progress.push(op);
    else if (op.f === SCRIPT) {
      const script = op.value as ScriptValue;
      seen.scripts.set(script.check, script);
    } else {
      const { counts, met = [], mismatch } = op.value as SqlValue;
      for (const combination of met) this.met.add(combination);
      for (const [counter, n] of Object.entries(counts) as [Counter, number][]) {
        seen.counts.set(counter, (seen.counts.get(counter) ?? 0) + n);
      }
      seen.writers.add(op);
      if (mismatch !== undefined) seen.mismatches.push({ op, mismatch });
    }
  }

  conclude(): readonly CheckResult[] {
    const { progress } = this;
    const { mismatches, scripts } = this.seen;
    const knownDefectScript = mismatches.length === 0 ? scripts.get('writes')?.lines : undefined;
    const results = runChecks(GENERATED_SQL_CHECKS, this.seen).map((result) => ({
      ...result,
      ...(result.name === 'generated-sql.results' && { combinations: [...this.met] }),
      ...(result.name === 'generated-sql.writes' && knownDefectScript && { knownDefectScript }),
    }));
    return [...results, runCheck(PROGRESS_CHECK, { progress })];
  }
}
