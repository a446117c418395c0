/**
 * The writer of the documented JSON. Scripts rely on fields that only repeat a result's counters
 * and violations. They are added here, and `upgrade/` reads them back from results that have
 * nothing else.
 */

import { totalOf } from '../../checker/counters.ts';
import { downtimeIn } from '../../checker/recovery/merged-downtime.ts';
import type { Coverage, DocumentedSummary } from '../../reports/model/coverage.ts';
import type { Reproduction } from '../../reports/model/reproduction.ts';
import { countersOf, type ResultCounters } from '../../reports/model/result-counters.ts';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import type { Violation } from '../../rules/violation.ts';

const NO_BREACH = { total: 0, spilled: 0, cancelled: 0, panicked: 0, duringFaults: 0 };

/** A result as `--json` prints it and as it is stored. */
export function documented<Result extends object>(result: Result): Result {
  const { schema } = result as { readonly schema?: string };
  if (schema === 'wavetank.run/1') return { ...result, ...documentedSummary(result as RunSummary) };
  if (schema !== 'wavetank.reproduce/1') return result;
  const columns = (result as Reproduction).columns.map((column) =>
    column.summary ? { ...column, summary: documentedSummary(column.summary) } : column,
  );
  return { ...result, columns };
}

export function documentedSummary(summary: RunSummary): DocumentedSummary {
  const { counters } = summary;
  return counters.rows === undefined ? summary : { ...summary, coverage: coverageOf(counters) };
}

export function coverageOf(counters: ResultCounters): Coverage {
  const { money, workload, memory, faults, errors, recovery } = countersOf({ counters });
  return {
    transfers: money?.transfers ?? 0,
    operations: (money?.otherOperations ?? 0) + (workload?.operations ?? 0),
    faults: faults?.effective ?? 0,
    ...(errors && {
      excusedErrors: errors.excused,
      unexplainedErrors: totalOf(errors.unexplained),
    }),
    verifications: money?.verifications ?? 0,
    breaches: memory?.breaches ?? NO_BREACH,
    ...(money?.unknownCommits !== undefined && { unknownCommits: money.unknownCommits }),
    ...(memory?.verification && { verificationBreaches: memory.verification }),
    ...(faults?.downtime && { downtime: downtimeIn(faults.downtime) }),
    ...(recovery && { recovery }),
  };
}

/** The signatures of a failed run. */
export interface Signatures {
  /** Identifies the failure. */
  readonly signature: string;
  /** Signatures of the other rules that the same run, or its replay, has violated. */
  readonly also?: readonly string[];
}

/** A failure of a run that is independent of the one that decided its verdict. */
export interface FurtherFailure extends Signatures {
  /** The check that reported it. */
  readonly check: string;
  /** The violation in one sentence. */
  readonly cause: string;
}

/** Each finding is a failure of its own. The other violations are listed as the symptoms of one. */
export function signaturesOf(
  violations: readonly Violation[] = [],
): Signatures & { readonly further?: readonly FurtherFailure[] } {
  const [deciding, ...others] = violations.filter(({ isExpected }) => !isExpected);
  if (deciding === undefined) return { signature: '' };
  const symptoms = others.filter(({ finding }) => finding === undefined);
  const [first, ...rest] = deciding.finding === undefined ? [] : symptoms;
  const further = [
    ...others.filter(({ finding }) => finding !== undefined).map(furtherFailure),
    ...(first === undefined ? [] : [{ ...furtherFailure(first), ...alsoOf(rest) }]),
  ];
  return {
    signature: deciding.signature,
    ...(deciding.finding === undefined && alsoOf(symptoms)),
    ...(further.length > 0 && { further }),
  };
}

function furtherFailure({ signature, check, cause }: Violation): FurtherFailure {
  return { signature, check, cause };
}

function alsoOf(violations: readonly Violation[]): Pick<Signatures, 'also'> {
  const also = new Set(violations.map(({ signature }) => signature));
  return also.size === 0 ? {} : { also: [...also] };
}
