import { clockMs } from '../../base/virtual-time.ts';
import type { Evidence } from '../../rules/evidence.ts';
import { say } from '../../rules/message.ts';
import { render } from '../../rules/render.ts';
import type { CheckCollector } from '../check.ts';
import type { CheckResult } from '../checker.ts';
import { involved, symptom } from '../evidence-parts.ts';
import type { Op } from '../history.ts';
import type { JoinedLedger } from './joined-ledger.ts';
import type { LedgerLog } from './ledger-log.ts';
import { isIndexMismatch, type VerifyValue } from './ledger-ops.ts';
import type { Failures, VerificationLog } from './verification-log.ts';

/** Every successful verification returned 0. */
export function checkTotalZero(collector: CheckCollector, { verifications }: LedgerLog): number {
  if (verifications.succeeded === 0) reportNoSuccess(collector, verifications);
  for (const op of verifications.wrong) {
    const { index, completedAtUs } = op;
    const value = op.value as VerifyValue;
    const text = `the balances of all accounts summed to ${value.total ?? 'NULL'} instead of 0`;
    collector.add(completedAtUs, () => ({
      message: say`${text} (verification #${index})${compareWithScan(value)}`,
      ops: [index],
      evidence: evidenceOfTotal(op, value),
    }));
  }
  return verifications.succeeded;
}

function evidenceOfTotal(op: Op, { total, scanTotal, statement }: VerifyValue): Evidence {
  const transactions = [involved(op, 'returned the wrong total')];
  const evidence = { ...symptom('total 0', `total ${total ?? 'NULL'}`), transactions };
  if (total === null || scanTotal !== '0') return evidence;
  return {
    ...evidence,
    ...(statement && { statement }),
    component: 'sql',
    expected: 'total 0, as a scan of the same snapshot shows',
  };
}

/** Checks of which one must fail if the data has a wrong total, and those that see that total. */
const LOSSES = ['causality-unique', 'causality-contiguous', 'balance-chain', 'posting-pairs'];
const TOTALS = ['total-zero', 'final-total'];

/** Makes each wrong total of the data point at the first transfer that broke the books. */
export function withLosingTransfers(results: readonly CheckResult[]): CheckResult[] {
  const isOneOf = (names: readonly string[], { name }: CheckResult): boolean =>
    names.includes(name.replace('ledger.', ''));
  const [loss] = results
    .filter((result) => isOneOf(LOSSES, result) && result.evidence !== undefined)
    .sort((a, b) => (a.atUs ?? Number.MAX_VALUE) - (b.atUs ?? Number.MAX_VALUE));
  return results.map((result) => {
    const { evidence } = result;
    // A query that disagrees with a scan is wrong whatever the data is.
    if (loss === undefined || !isOneOf(TOTALS, result) || evidence?.component !== 'unknown')
      return result;
    const { expected, observed } = evidence;
    return {
      ...result,
      ops: [...loss.ops, ...result.ops],
      evidence: {
        ...evidence,
        ...loss.evidence,
        expected,
        observed: `${observed}; ${render(loss.message ?? [], loss.evidence)}`,
      },
    };
  });
}

function reportNoSuccess(collector: CheckCollector, { failures }: VerificationLog): void {
  reportFailures(collector, 'no verification succeeded', failures);
}

function reportFailures(collector: CheckCollector, text: string, { ops, error }: Failures): void {
  collector.inconclusive(error ? `${text}; the latest error was: ${error}` : text, ops);
}

/** A wrong total can come from wrong data or from a wrong query result. The scan shows which. */
function compareWithScan({ total, scanTotal }: VerifyValue): string {
  if (scanTotal === undefined) return '';
  if (scanTotal === total) return '; a scan of the same snapshot agrees, so the data is wrong';
  // A sum over no rows is NULL.
  const isEmpty = total === null && scanTotal === '0';
  if (isEmpty) return '; a scan of the same snapshot returns 0: the table appears to be empty';
  return `; a scan of the same snapshot returns ${scanTotal}, so the query result is wrong`;
}

/** The latest balances of the final read sum to 0, as computed here and not by the database. */
export function checkFinalTotal(collector: CheckCollector, ledger: JoinedLedger): number {
  const total = totalOfLast(ledger);
  if (total === 0) return ledger.table.accounts;
  const last = ledger.log.verifications.latestSuccess;
  const text =
    `the balances of all accounts sum to ${total} instead of 0 at the end; ` +
    `the last verification had returned ${last?.value?.total ?? 'nothing'}`;
  collector.add(ledger.log.endUs, () => ({
    message: say`${text}`,
    ops: last === undefined ? [] : [last.index],
    evidence: symptom('total 0', `total ${total}`),
  }));
  return ledger.table.accounts;
}

/** Matches the verification query: every row with its account's largest causality id counts. */
function totalOfLast({ table, order, starts }: JoinedLedger): number {
  let total = 0;
  for (let code = 0; code < table.codes; code++) {
    const begin = starts[code] as number;
    const end = starts[code + 1] as number;
    for (let i = end - 1; i >= begin; i--) {
      const row = order[i] as number;
      if (table.cid.at(row) !== table.cid.at(order[end - 1] as number)) break;
      total += table.balance.at(row);
    }
  }
  return total;
}

/**
 * A verification succeeded at least once in every `boundUs`, from the first attempt to the end. A
 * failed verification shows neither health nor damage, so starvation is `unknown`.
 */
export function checkVerificationRate(collector: CheckCollector, log: LedgerLog): number {
  const { verifications, endUs } = log;
  const { attempted, succeeded, inParts, succeededAtUs, failures, boundUs } = verifications;
  const why = 'because the whole query exceeded a limit of memory or time';
  if (inParts > 0) collector.note = `${inParts} of ${attempted} were summed by the client, ${why}`;
  if (attempted === 0) collector.inconclusive('no verification was attempted');
  else if (succeeded === 0) reportNoSuccess(collector, verifications);
  else if (endUs - succeededAtUs > boundUs) {
    const span = `${boundUs / 1_000_000} s after ${clockMs(succeededAtUs)}`;
    reportFailures(collector, `no verification succeeded for more than ${span}`, failures);
  }
  return attempted;
}

/** No memory limit ended a verification. A fault may end one, because it says nothing about memory. */
export function checkVerificationCompletes(collector: CheckCollector, log: LedgerLog): number {
  const { attempted, succeeded, inParts, firstCancelled: op, failures } = log.verifications;
  if (op === undefined) {
    if (succeeded === inParts) reportFailures(collector, 'no verification completed', failures);
    return attempted;
  }
  const { index, error = '', completedAtUs } = op;
  collector.add(completedAtUs, {
    message: say`a memory limit ended the query that sums all balances (--on-cancel=fail)`,
    ops: [index],
    evidence: { ...symptom('a total', error), transactions: [involved(op, 'did not complete')] },
  });
  return attempted;
}

/** The final ADMIN CHECK TABLE found no difference between indexes and rows. */
export function checkIndexMatchesRecord(collector: CheckCollector, log: LedgerLog): number {
  const last = log.adminChecks.at(-1);
  if (last === undefined) {
    collector.inconclusive('ADMIN CHECK TABLE was not run');
    return 0;
  }
  if (last.outcome === 'ok') return 1;
  const { index, error = '', completedAtUs: atUs } = last;
  if (isIndexMismatch(error)) {
    collector.add(atUs, () => ({
      message: say`ADMIN CHECK TABLE found an index that does not match the rows: ${error}`,
      ops: [index],
      evidence: {
        ...symptom('one entry in each index for every row', error),
        transactions: [involved(last, 'found the mismatch')],
      },
    }));
    return 1;
  }
  collector.inconclusive(`ADMIN CHECK TABLE could not run: ${error}`, [index]);
  return 0;
}
