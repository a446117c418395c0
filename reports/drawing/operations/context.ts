/** What a page knows about one operation besides its entry in the history. */
import { insertPosting, selectLast } from '../../../cases/ledger/ledger-sql.ts';
import type { Op } from '../../../checker/history.ts';
import type { AnsweredStatement } from '../../model/history-excerpt.ts';
import type { Retraced } from '../../model/retraced.ts';
import type { LogLine, RunReport } from '../../model/run-report.ts';
import type { ShownFault } from '../../model/shown-fault.ts';
import { searchFor } from '../../wording/search.ts';
import { type ListedOperation, transferOf } from './listed.ts';

/** Its statements, if the replay of the failure has recorded them. */
export function retracedStatements(op: Op, retraced: Retraced | undefined): AnsweredStatement[] {
  return retracedSteps(op.index, retraced);
}

/**
 * The statements that follow from its value. Those of a transfer end with the last that it has
 * certainly sent, or that may have failed: the history does not say which one did.
 */
export function statementsInValue(op: Op): string[] {
  const transfer = transferOf(op);
  if (transfer === undefined) {
    const { statements } = (op.value ?? {}) as { statements?: unknown };
    return Array.isArray(statements) ? statements.map(String) : [];
  }
  const { group, amount, a, b, cidA, cidB, balances: [balanceA, balanceB] = [] } = transfer;
  const reads = [op.txn?.isOptimistic ? 'BEGIN OPTIMISTIC' : 'BEGIN', selectLast(a), selectLast(b)];
  if (cidA === null) return reads.slice(0, -1);
  if (cidB === null || balanceA === undefined || balanceB === undefined) return reads;
  const credit = { account: a, cid: cidA, balance: balanceA };
  const debit = { account: b, cid: cidB, balance: balanceB };
  return [...reads, insertPosting(group, amount, credit, debit).trim(), 'COMMIT'];
}

export function faultsMet(op: Op, faults: readonly ShownFault[]): ShownFault[] {
  return faults.filter(
    ({ tookEffect, atUs, untilUs }) =>
      tookEffect && atUs <= op.completedAtUs && untilUs >= op.invokedAtUs,
  );
}

/** Its own lines name its start_ts or its connection. The others were logged while it ran. */
export function logLinesOf(
  { op, startTs }: ListedOperation,
  logs: readonly LogLine[],
  connection?: number,
): Record<'own' | 'others', LogLine[]> {
  const ranAt = ({ atUs }: LogLine): boolean => op.invokedAtUs <= atUs && atUs <= op.completedAtUs;
  const [hasStartTs, hasConnection] = [startTs, connection && `connection ${connection}`].map(
    (query) => (query ? searchFor(query) : undefined),
  );
  const isOwn = (log: LogLine): boolean =>
    hasStartTs?.(log.line) === true || (ranAt(log) && hasConnection?.(log.line) === true);
  return { own: logs.filter(isOwn), others: logs.filter((log) => ranAt(log) && !isOwn(log)) };
}

/** By the index of an operation: the rows and the connection that the evidence prints for it. */
export function evidenceByOperation({
  checks,
  retraced,
}: Pick<RunReport, 'checks' | 'retraced'>): Map<number, string> {
  const texts = new Map<number, string>();
  const add = (index: number, ...words: string[]): void => {
    texts.set(index, [texts.get(index), ...words].join(' '));
  };
  for (const { ops, evidence } of checks) {
    const { connection } = evidence?.statement ?? {};
    for (const index of connection === undefined ? [] : ops) add(index, `connection ${connection}`);
  }
  for (const index of retraced?.ops ?? []) {
    const requests = retracedSteps(index, retraced).flatMap((step) => step.requests);
    add(index, ...requests.map(({ text }) => text));
  }
  return texts;
}

function retracedSteps(index: number, retraced: Retraced | undefined): Retraced['steps'][number][] {
  const name = new RegExp(`(?:#|^operation )${index}, `);
  return retraced?.steps.filter(({ who }) => name.test(who)) ?? [];
}
