/**
 * This folder checks transactional isolation as Elle does (Kingsbury and Alvaro, VLDB 2020).
 *
 * Clients append unique values to lists, or write them to registers, and read. Each value therefore
 * identifies the transaction that wrote it, and a read of a list reveals the order of all earlier
 * appends. From that the checker derives how a transaction b depends on a transaction a:
 *
 *     ww  b wrote the version after a's        wr  b read a version that a wrote
 *     rw  b replaced a version that a read     plus process order and real-time order
 *
 * A cycle of dependencies proves that no serial order exists, and its kinds of edges determine
 * which consistency models it rules out (`models.ts`). Some anomalies need no cycle, such as a read
 * of an aborted write.
 *
 *     history ─▶ transactions ─▶ version order ─▶ graph ─▶ components ─▶ shortest cycles ─▶ report
 *
 * Most list-append histories have no anomaly, and `replay.ts` proves that without building the
 * graph.
 *
 * All but the last two steps take linear time and tens of bytes per access, in typed columns. The
 * checker is sound but not complete: values that were appended and never read have no position in
 * the version order, and an indeterminate operation may hide an anomaly.
 */

import { type Analysis, AnomalyLog, type HistoryAnomaly } from '../recorded/anomaly.ts';
import type { RecordedChecker } from '../recorded/checker.ts';
import { FAIL } from '../recorded/operations.ts';
import { findCycles } from './cycles.ts';
import { dependencies } from './digraph.ts';
import { describeTransaction, explainCycle } from './explain.ts';
import { bySeverity } from './models.ts';
import { canBeReplayed } from './replay.ts';
import { Transactions } from './transactions.ts';
import {
  type CheckContext,
  type ListOrder,
  type ListPositions,
  orderLists,
  orderRegisters,
  positionValues,
} from './version-order.ts';
import {
  checkForeignReads,
  checkLostUpdates,
  checkOwnAccesses,
  checkStaleKeys,
} from './without-cycles.ts';

/** Checks transactions that read and append to lists, or read and write registers. */
export class IsolationChecker extends Transactions implements RecordedChecker {
  conclude(hasStart: boolean): Analysis {
    const succeeded = this.operations.completed.length;
    const problem = problemOf(this, succeeded);
    if (problem !== undefined) return { succeeded, anomalies: [], problem, notes: [] };
    const positions = this.model === 'lists' ? positionValues(this) : undefined;
    const isSound = positions !== undefined && canBeReplayed(this, positions);
    const anomalies = isSound ? [] : searchAll(this, positions, hasStart);
    return { succeeded, anomalies, problem, notes: [] };
  }
}

/** Searches for every kind of anomaly. */
export function searchAll(
  data: Transactions,
  positions: ListPositions | undefined,
  hasStart: boolean,
): HistoryAnomaly[] {
  const { operations } = data;
  const lists = positions && orderLists(data, positions);
  const log = new AnomalyLog(operations, (each) => describeTransaction(data, lists, each));
  const context: CheckContext = { data, previous: data.previousAccesses(), log, lists };
  const order = lists ?? orderRegisters(context);
  if (lists !== undefined) checkLists(data, lists, log);
  checkOwnAccesses(context, order);
  checkForeignReads(context, hasStart);
  checkLostUpdates(context);
  const cycles = findCycles(dependencies(data, order), operations.length).map(
    ({ name, components, shortest }): HistoryAnomaly => ({
      name,
      count: components,
      text: `dependency cycle of ${shortest.length} transactions`,
      reasons: explainCycle(data, order, shortest),
      witnesses: shortest.map(({ from }) => log.show(from)),
    }),
  );
  if (cycles.some(({ name }) => /-(process|realtime)$/.test(name))) checkStaleKeys(context, order);
  return [...log.analysis().anomalies, ...cycles].sort(bySeverity);
}

function checkLists(data: Transactions, { repetitions }: ListOrder, log: AnomalyLog): void {
  const { versions } = data;
  for (const { version, reader } of repetitions) {
    const key = versions.keyText(versions.keyOfVersion(version));
    const what = `${versions.valueText(version)} twice in key ${key}`;
    log.add('duplicate-elements', [reader], (name) => `${name} read ${what}`);
  }
  for (const { key, readers, lists } of data.disagreements) {
    log.add('incompatible-order', readers, (first, second) => {
      const [one, other] = lists.map((list) => {
        const texts = [...list.subarray(0, VALUES_SHOWN)].map((code) =>
          versions.scalars.literalOf(code),
        );
        return `[${texts.join(' ')}${list.length > VALUES_SHOWN ? ' …' : ''}]`;
      });
      const text = `${first} read key ${versions.keyText(key)} as ${one}, ${second} as ${other}`;
      return `${text}: neither is a prefix of the other`;
    });
  }
}

const VALUES_SHOWN = 20;

/** Why a history cannot be checked: nothing committed, or a value has two writers. */
function problemOf({ versions, operations }: Transactions, committed: number): string | undefined {
  if (committed === 0) return 'no transaction is known to have committed';
  for (const [version, first, second] of versions.rewritten) {
    if (operations.outcome.at(first) === FAIL) continue;
    // If a failed write was retried, only the successful attempt counts.
    if (operations.outcome.at(second) === FAIL) versions.writer.values[version] = first;
    else {
      const key = versions.keyText(versions.keyOfVersion(version));
      return (
        `${operations.name(first)} and ${operations.name(second)} both wrote ` +
        `${versions.valueText(version)} to key ${key}; each value of a key must be written once`
      );
    }
  }
  return undefined;
}
