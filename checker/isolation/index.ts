/**
 * Isolation: which orders of its transactions a history allows.
 *
 * After Elle (Kingsbury and Alvaro, VLDB 2020). Clients append values to lists, or write them to
 * registers, each value once, and read. So a value that is read tells its writer, and a list tells
 * all earlier appends. From that follows which transaction must come before which:
 *
 *     ww  b wrote the version after a's        wr  b read a version that a wrote
 *     rw  b replaced a version that a read     and the order within one process, or in real time
 *
 * A cycle of such edges is a proof that no order exists, and the kinds of edges in it say which
 * models it rules out (`models.ts`). Some things need no cycle: a value of a failed transaction,
 * for instance, must not be seen at all.
 *
 *     history ─▶ transactions ─▶ order of values ─▶ edges ─▶ knots ─▶ shortest cycles ─▶ sentences
 *
 * Most histories of lists have none, and are replayed in one order instead (`replay.ts`).
 *
 * All but the last two steps take linear time and keep tens of bytes an access, in typed columns.
 * An anomaly that is found exists in every clean interpretation of the history. Some are missed:
 * values that were appended and never read have no place in the order, and an operation without a
 * known end may hide something.
 */

import { type Anomaly, AnomalyLog, type Judgement } from '../recorded/anomaly.ts';
import type { RecordedChecker } from '../recorded/checker.ts';
import { FAIL } from '../recorded/operations.ts';
import { findCycles } from './cycles.ts';
import { dependencies } from './digraph.ts';
import { describeTransaction, explainCycle } from './explain.ts';
import { byWeight } from './models.ts';
import { canBeReplayed } from './replay.ts';
import { Transactions } from './transactions.ts';
import {
  type Evidence,
  type ListOrder,
  type ListPlaces,
  orderLists,
  orderRegisters,
  placeValues,
} from './version-order.ts';
import {
  checkForeignReads,
  checkLostUpdates,
  checkOwnAccesses,
  checkStaleKeys,
} from './without-cycles.ts';

/** Judges transactions that append to lists, or write registers, and read. */
export class IsolationChecker extends Transactions implements RecordedChecker {
  conclude(isWhole: boolean): Judgement {
    const succeeded = this.operations.completed.length;
    const problem = problemOf(this, succeeded);
    if (problem !== '') return { succeeded, anomalies: [], problem };
    const places = this.model === 'lists' ? placeValues(this) : undefined;
    const isSound = places !== undefined && canBeReplayed(this, places);
    return { succeeded, anomalies: isSound ? [] : searchAll(this, places, isWhole), problem };
  }
}

/** Looks for one kind of anomaly after the other. */
export function searchAll(
  data: Transactions,
  places: ListPlaces | undefined,
  isWhole: boolean,
): Anomaly[] {
  const { operations } = data;
  const lists = places && orderLists(data, places);
  const log = new AnomalyLog(operations, (each) => describeTransaction(data, lists, each));
  const evidence: Evidence = { data, previous: data.previousAccesses(), log, lists };
  const order = lists ?? orderRegisters(evidence);
  if (lists !== undefined) checkLists(data, lists, log);
  checkOwnAccesses(evidence, order);
  checkForeignReads(evidence, isWhole);
  checkLostUpdates(evidence);
  const cycles = findCycles(dependencies(data, order), operations.length).map(
    ({ name, knots, shortest }): Anomaly => ({
      name,
      count: knots,
      text: `${shortest.length} transactions fit in no order`,
      reasons: explainCycle(data, order, shortest),
      witnesses: shortest.map(({ from }) => log.witness(from)),
    }),
  );
  if (cycles.some(({ name }) => /-(process|realtime)$/.test(name))) checkStaleKeys(evidence, order);
  return [...log.judgement().anomalies, ...cycles].sort(byWeight);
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
          versions.scalars.textOf(code),
        );
        return `[${texts.join(' ')}${list.length > VALUES_SHOWN ? ' …' : ''}]`;
      });
      const text = `${first} read key ${versions.keyText(key)} as ${one}, ${second} as ${other}`;
      return `${text}: neither is the beginning of the other`;
    });
  }
}

const VALUES_SHOWN = 20;

/** Why a history cannot be judged: it is empty, or a value has two writers. */
function problemOf({ versions, operations }: Transactions, committed: number): string {
  if (committed === 0) return 'no transaction is known to have committed';
  for (const [version, first, second] of versions.rewritten) {
    if (operations.outcome.at(first) === FAIL) continue;
    // A write that failed and was tried again counts for the second try only.
    if (operations.outcome.at(second) === FAIL) versions.writer.values[version] = first;
    else {
      const key = versions.keyText(versions.keyOfVersion(version));
      return (
        `${operations.name(first)} and ${operations.name(second)} both wrote ` +
        `${versions.valueText(version)} to key ${key}; each value of a key must be written once`
      );
    }
  }
  return '';
}
