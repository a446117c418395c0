/**
 * Releases also cancel some statements with an error that has lost its code, so such an error is no
 * violation. But if it follows a changed line most of the time, that line has probably lost the
 * code. The search meets far more such executions than the falling quotas have time for.
 */
import { cached } from '../../../base/cached.ts';
import { ER } from '../../../base/error-codes.ts';
import { hidesCode, quotaOutcomeOf } from '../../../checker/contract/degradation.ts';
import { type ExecutionRecord, suspectsOf } from '../../../checker/contract/execution.ts';
import type { BaseOutcome } from '../../../checker/contract/scenario.ts';

const CODE = ER.MEMORY_EXCEED_FOR_QUERY;

/** A line is suspected after so many lost codes, if they are this share of its cancellations. */
const LEAST = { lost: 2, share: 1 / 3 };

/** Each candidate costs repetitions on both builds. */
const EXAMPLES_OF_LINE = 2;

interface Cancellations {
  all: number;
  lost: number;
  /** Of different statements, those with the fewest operators first. */
  examples: ExecutionRecord[];
}

export class LostCodes {
  private readonly byLine = new Map<string, Cancellations>();

  add(record: ExecutionRecord): void {
    if (quotaOutcomeOf(record) !== 'cancelled') return;
    for (const line of record.changedLines ?? []) {
      const own = cached(this.byLine, line, () => ({ all: 0, lost: 0, examples: [] }));
      own.all++;
      if (!hidesCode(record, CODE)) continue;
      own.lost++;
      if (own.examples.some(({ sql }) => sql === record.sql)) continue;
      own.examples = [...own.examples, record].sort(byOperators).slice(0, EXAMPLES_OF_LINE);
    }
  }

  /** Executions that are degradations if the base returns the code, which repetitions decide. */
  candidates(): ExecutionRecord[] {
    const examples = [...this.byLine.values()]
      .filter(({ all, lost }) => lost >= LEAST.lost && lost >= LEAST.share * all)
      .flatMap((own) => own.examples);
    return [...new Set(examples)].map(expectingCode);
  }
}

function byOperators(a: ExecutionRecord, b: ExecutionRecord): number {
  return (a.operators?.length ?? 0) - (b.operators?.length ?? 0);
}

function expectingCode(record: ExecutionRecord): ExecutionRecord {
  const { scenario, quotaBytes } = record;
  const onBase: BaseOutcome = {
    outcome: 'cancelled',
    quotaBytes,
    operators: suspectsOf(record),
    errorCode: CODE,
  };
  return { ...record, ...(scenario && { scenario: { ...scenario, onBase } }) };
}
