/**
 * The checks of the case `generated-sql`. Its clients compare each response at once, because the
 * next statement depends on the state of the model. The checks report those comparisons.
 */
import { type Check, type Finding, runCheck, runChecks } from '../check.ts';
import type { CheckResult, HistoryChecker } from '../checker.ts';
import type { Op } from '../history.ts';
import { LEDGER_F } from '../ledger/ledger-ops.ts';
import { PROGRESS_CHECK } from '../progress.ts';
import {
  type Counter,
  type Mismatch,
  SCRIPT,
  type ScriptValue,
  type SqlCheck,
  type SqlValue,
} from './records.ts';

interface Comparisons {
  readonly counts: Map<Counter, number>;
  readonly mismatches: { readonly op: Op; readonly mismatch: Mismatch }[];
  script: ScriptValue | undefined;
}

interface Wording {
  readonly rule: string;
  readonly unit: string;
  /** Starts the cause of a violation. */
  readonly violation: string;
  /** The origins of the expected and the observed rows. */
  readonly compared: string;
  /** The counters that its note reports. */
  readonly notes: readonly (readonly [Counter, string])[];
}

const WORDING: Readonly<Record<SqlCheck, Wording>> = {
  writes: {
    rule: 'a write fails exactly if it violates a constraint, and affects the right number of rows',
    unit: 'write',
    violation: "a write's outcome differs from the reference model",
    compared: '',
    notes: [
      ['violations', 'violated a constraint'],
      ['cancelledWrites', 'more were cancelled by a quota'],
    ],
  },
  contents: {
    rule: 'a table and its indexes hold the effects of all committed writes, and of no others',
    unit: 'full scan',
    violation: "a table's rows differ from the reference model",
    compared: 'the reference model and the table',
    notes: [['doubts', 'after a commit with an unknown outcome']],
  },
  results: {
    rule: 'a query returns the rows that the reference model computes',
    unit: 'result',
    violation: "a query's result differs from the reference model",
    compared: 'the reference model and the server',
    notes: [['unsupported', 'more used SQL that the server lacks']],
  },
  plans: {
    rule: 'a query returns the same rows with other indexes, joins and aggregations',
    unit: 'alternative plan',
    violation: "a query's result changes with its plan",
    compared: 'the query without and with hints',
    notes: [],
  },
  partitions: {
    rule: 'a table equals its rows for which a condition is true, false and NULL',
    unit: 'partitioned result',
    violation: "a query's result changes when a table is partitioned by a condition",
    compared: 'the query on the table and on its three parts',
    notes: [['rejected', 'not compared: the server rejected a function call']],
  },
  quota: {
    rule: 'a query returns the same rows with little memory, unless it is cancelled',
    unit: 'result',
    violation: "a query's result changes with its memory limit",
    compared: 'the query with ample and with little memory',
    notes: [
      ['spilled', 'spilled to disk'],
      ['cancelled', 'more were cancelled'],
    ],
  },
  conflicts: {
    rule: 'concurrent writes keep unique keys unique, lose no inserted row, and delete a row once',
    unit: 'read',
    violation: 'concurrent writes left the shared table in an impossible state',
    compared: '',
    notes: [],
  },
};

function checkOf(check: SqlCheck): Check<Comparisons> {
  const { rule, unit, notes } = WORDING[check];
  return {
    name: `generated-sql.${check}`,
    rule,
    unit,
    run(findings, { counts, mismatches, script }) {
      for (const { op, mismatch } of mismatches) {
        if (mismatch.check !== check) continue;
        const own = script?.check === check ? script : undefined;
        findings.add(op.completedAtUs, () => findingOf(op, mismatch, own));
      }
      const remarks = notes.flatMap(([counter, text]) =>
        counts.has(counter) ? `${counts.get(counter)} ${text}` : [],
      );
      if (remarks.length > 0) findings.note = remarks.join('; ');
      return counts.get(check) ?? 0;
    },
  };
}

export const GENERATED_SQL_CHECKS = (Object.keys(WORDING) as SqlCheck[]).map(checkOf);

function findingOf(op: Op, mismatch: Mismatch, script: ScriptValue | undefined): Finding {
  const { check, sql, expected, observed, rows } = mismatch;
  const { violation, compared } = WORDING[check];
  const lines = script?.lines;
  const remark = script && !lines ? '; it did not recur when its statements were repeated' : '';
  return {
    cause: `${violation}: expected ${expected}, got ${observed}${remark}`,
    ops: [op.index],
    evidence: {
      kind: 'symptom',
      // A mismatch that needs faults or other clients may come from any layer.
      component: lines === undefined ? 'unknown' : check === 'quota' ? 'memory' : 'sql',
      expected,
      observed,
      statement: { sql },
      ...(rows && { rows: { ...rows, title: compared } }),
      ...(lines && { script: lines }),
    },
  };
}

export class GeneratedSqlChecker implements HistoryChecker {
  private readonly progress: Op[] = [];
  private readonly seen: Comparisons = { counts: new Map(), mismatches: [], script: undefined };

  observe(op: Op): void {
    const { seen } = this;
    if (op.f === LEDGER_F.progress) this.progress.push(op);
    else if (op.f === SCRIPT) seen.script = op.value as ScriptValue;
    else {
      const { counts, mismatch } = op.value as SqlValue;
      for (const [counter, n] of Object.entries(counts) as [Counter, number][]) {
        seen.counts.set(counter, (seen.counts.get(counter) ?? 0) + n);
      }
      if (mismatch !== undefined) seen.mismatches.push({ op, mismatch });
    }
  }

  conclude(): readonly CheckResult[] {
    const { progress } = this;
    return [...runChecks(GENERATED_SQL_CHECKS, this.seen), runCheck(PROGRESS_CHECK, { progress })];
  }
}
