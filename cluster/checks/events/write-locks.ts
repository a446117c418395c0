import { say, txn } from '../../../rules/message.ts';
import type { Mutation } from '../../mvcc/request.ts';
import type { Key } from '../../shared/key.ts';
import type { Decision } from '../../tikv/index.ts';
import type { Assertions } from '../assertions.ts';
import { Effects, sameValue } from '../effects.ts';
import { keyPart } from '../message-parts.ts';

/**
 * A store checks no conflict on a key that a pessimistic transaction writes without a lock. That is
 * sound only for a row under a new hidden id, and for index entries that are not unique.
 */
export function checkWriteLocks(decision: Decision, rules: Assertions): void {
  const { body } = decision;
  if (body.kind !== 'prewrite' || !needsWriteLocks(decision)) return;
  rules.examined['txn.client.write-locks']++;
  const { startTs, mutations } = body;
  const unchecked = mutations.filter(isUnchecked);
  if (unchecked.length === 0) return;
  const effects = new Effects(decision, startTs);
  for (const { key, value } of unchecked) {
    const before = effects.value(key);
    const isRow = key.space.indexId === 0;
    const needsLock = isRow
      ? before !== undefined && !sameValue(before, value)
      : !before !== !value;
    if (!needsLock) continue;
    const change = value === null ? 'deleted' : before ? 'overwrote the existing row' : 'inserted';
    const observed = say`${change} ${keyPart(key)} without a lock or a conflict check`;
    rules.fail('txn.client.write-locks', say`${txn(startTs)} ${observed}`, {
      expected: 'a pessimistic statement locks the rows and unique keys that it changes',
      observed: say`it ${observed}`,
      nodes: [],
      keys: [key],
      transactions: [{ startTs, role: 'wrote the key' }],
    });
  }
}

export function needsWriteLocks({ body, executed }: Decision): boolean {
  return body.kind === 'prewrite' && body.forUpdateTs > 0 && executed.modifies.length > 0;
}

function isUnchecked({ op, key, pessimisticLock }: Mutation): boolean {
  if (pessimisticLock || (op !== 'put' && op !== 'delete')) return false;
  return key.space.indexId === 0 || isUnique(key);
}

/** Only a unique index stores values. An entry with a NULL in its columns conflicts with none. */
export function isUnique({ space, values }: Key): boolean {
  const columns = values.slice(0, space.display?.types.length);
  return space.valueKinds.length > 0 && !columns.includes(null);
}
