/**
 * Compares every decision of a store with the specification of its command: the response must
 * describe the state that the command leaves, and the command may change nothing else.
 */

import { say, txn } from '../../../rules/message.ts';
import type { Modify, MvccReader } from '../../mvcc/engine.ts';
import { type Lock, WRITE_ROLLBACK } from '../../mvcc/records.ts';
import type { Decision } from '../../tikv/index.ts';
import type { WriteRequestBody } from '../../tikv/request.ts';
import type { Assertions } from '../assertions.ts';
import { Effects, firstUnmet, sameValue, transactionOf, type Unmet, unmet } from '../effects.ts';
import { keyPart } from '../message-parts.ts';
import {
  checkExtended,
  checkLocked,
  checkPrewritten,
  checkReleased,
  describeLock,
} from './locking-postconditions.ts';
import {
  checkCommitted,
  checkRolledBack,
  checkSecondaries,
  checkStatus,
} from './outcome-postconditions.ts';
import { checkRefusal } from './refusal-postconditions.ts';
import { checkWriteLocks } from './write-locks.ts';

export function checkPostconditions(decision: Decision, rules: Assertions): void {
  const { body, executed, reader } = decision;
  const startTs = transactionOf(body);
  const { modifies } = executed;
  checkWriteLocks(decision, rules);
  rules.examined['txn.decision.postcondition']++;
  const found =
    firstUnmet(modifies, (modify) => checkOthersKept(modify, reader, startTs, body)) ??
    checkCommand(new Effects(decision, startTs), decision);
  if (found === undefined) return;
  const { key, expected, observed } = found;
  const command = say`the ${body.kind} of ${txn(startTs)} on ${keyPart(key)}`;
  rules.fail('txn.decision.postcondition', say`${command} ${observed} (expected: ${expected})`, {
    expected,
    observed: `it ${observed}`,
    variant: body.kind,
    keys: [key],
    transactions: [{ startTs, role: `is the subject of the ${body.kind} request` }],
  });
}

function checkCommand(effects: Effects, decision: Decision): Unmet | undefined {
  const { body } = decision;
  const { reply } = decision.executed;
  const error = 'errors' in reply ? reply.errors[0] : undefined;
  if (error !== undefined) return checkRefusal(effects, decision, error);
  switch (body.kind) {
    case 'prewrite':
      return reply.kind === body.kind ? checkPrewritten(effects, body, reply) : undefined;
    case 'pessimistic-lock':
      return reply.kind === body.kind ? checkLocked(effects, body, reply.values) : undefined;
    case 'pessimistic-rollback':
      return checkReleased(effects, body);
    case 'txn-heart-beat':
      return checkExtended(effects, body, reply.kind === body.kind && reply.error !== undefined);
    case 'commit':
      return checkCommitted(effects, body.keys, body.commitTs, true);
    case 'batch-rollback':
      return firstUnmet(body.keys, (key) => checkRolledBack(effects, key));
    case 'resolve-lock': {
      const { keys = [], commitTs } = body;
      if (commitTs > 0) return checkCommitted(effects, keys, commitTs, false);
      return firstUnmet(keys, (key) => checkRolledBack(effects, key));
    }
    case 'check-txn-status':
      return reply.kind === body.kind ? checkStatus(effects, body, reply.status) : undefined;
    case 'check-secondary-locks':
      return reply.kind === body.kind ? checkSecondaries(effects, body, reply.status) : undefined;
  }
}

/** A command keeps the locks and records of others, and the contents of its own lock. */
function checkOthersKept(
  modify: Modify,
  reader: MvccReader,
  startTs: number,
  { kind }: WriteRequestBody,
): Unmet | undefined {
  if (modify.kind === 'put-lock') {
    const { lock } = modify;
    const before = reader.lock(lock.key);
    const isAcquired = kind === 'prewrite' || kind === 'pessimistic-lock';
    if (before === undefined ? isAcquired : isKept(before, lock, isAcquired)) return undefined;
    const observed = `replaced ${describeLock(before)} by ${describeLock(lock)}`;
    return unmet(lock.key, 'a lock keeps its transaction, contents and rollbacks', observed);
  }
  const { key } = modify;
  if (modify.kind === 'delete-lock') {
    const owner = reader.lock(key)?.startTs ?? startTs;
    if (owner === startTs) return undefined;
    return unmet(key, 'only its own lock is removed', `removed the lock of transaction ${owner}`);
  }
  const write = modify.kind === 'put-write' ? modify.write : undefined;
  // A commit timestamp is above all records of the key that it could replace.
  if (write?.startTs === startTs && write.type !== WRITE_ROLLBACK) return undefined;
  const commitTs = modify.kind === 'put-write' ? modify.write.commitTs : modify.commitTs;
  const record = reader.writes(key, commitTs);
  if (!record.valid || record.commitTs !== commitTs || record.type === WRITE_ROLLBACK) return;
  if (write?.startTs === record.startTs && write.type === record.type) return undefined;
  const observed = `destroyed the commit record of transaction ${record.startTs}`;
  return unmet(key, 'a commit record stays until GC', observed);
}

function isKept(before: Lock, after: Lock, isAcquired: boolean): boolean {
  if (before.startTs !== after.startTs) return false;
  if (before.rollbackTs?.some((ts) => after.rollbackTs?.includes(ts) !== true)) return false;
  if (isAcquired && before.type === 'pessimistic') {
    return after.type !== 'pessimistic' || after.forUpdateTs >= before.forUpdateTs;
  }
  return (
    after.type === before.type &&
    after.forUpdateTs === before.forUpdateTs &&
    after.primary.encoded === before.primary.encoded &&
    after.secondaries?.length === before.secondaries?.length &&
    sameValue(after.value, before.value)
  );
}
