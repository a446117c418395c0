import { expect, test } from 'vitest';
import type { TransactionOutcome } from '../../cluster/checks/events/transaction-rules.ts';
import { NOTHING_KNOWN } from '../../testing/runs/clockwork.ts';
import { runCheck } from '../check.ts';
import type { Op } from '../history.ts';
import { AcknowledgedOutcomes, OUTCOME_CHECK } from './acknowledged-outcomes.ts';

/** The check's result for operations, each with the fate of its transaction. */
function check(
  ops: readonly (readonly [outcome: Op['outcome'], fate: TransactionOutcome | undefined])[],
  { locked = [] as readonly number[], unanswered = [] as readonly number[], isOver = true } = {},
) {
  const acknowledged = new AcknowledgedOutcomes({
    ...NOTHING_KNOWN,
    fateOf: (startTs) => ops[startTs]?.[1],
    undecided: () => new Set(locked),
    unanswered: () => new Set(unanswered),
  });
  for (const [index, [outcome]] of ops.entries()) {
    const times = { invokedAtUs: index, completedAtUs: index, startTs: index };
    const error = outcome === 'ok' ? {} : { error: '2013 Lost connection' };
    acknowledged.add({ index, process: 0, f: 'txn', outcome, value: null, ...times, ...error });
  }
  return runCheck(OUTCOME_CHECK, { outcomes: acknowledged, atRest: isOver });
}

test('outcomes that match the fates of their transactions pass', () => {
  const { verdict, examined, note } = check([
    ['ok', 'committed'],
    ['fail', 'rolled back'],
    ['fail', undefined],
    ['info', 'committed'],
    ['info', 'rolled back'],
  ]);
  expect({ verdict, examined, note }).toEqual({
    verdict: 'valid',
    examined: 4,
    note: '1 committed without a response',
  });
});

test('a commit that was reported as failed is found; the earliest is the cause', () => {
  const result = check([
    ['ok', 'committed'],
    ['fail', 'committed'],
    ['ok', 'rolled back'],
  ]);
  expect(result).toMatchObject({ verdict: 'invalid', ops: [1, 2], atUs: 1 });
  expect(result.cause).toBe(
    'txn #1 was reported as failed (Lost connection), but its transaction was committed; 1 more was misreported',
  );
});

test('a commit without a trace is lost, unless it holds a lock or the run ended early', () => {
  const lost = [['ok', undefined]] as const;
  expect(check(lost).cause).toBe('txn #0 was reported as committed, but its transaction was lost');
  expect(check(lost, { locked: [0] }).verdict).toBe('valid');
  expect(check(lost, { isOver: false }).verdict).toBe('valid');
});

test('a commit without a response must not be reported as failed, whatever its fate', () => {
  const failed = [['fail', 'rolled back']] as const;
  expect(check(failed).verdict).toBe('valid');
  expect(check(failed, { unanswered: [0] }).cause).toBe(
    'txn #0 was reported as failed (Lost connection), but its transaction was left undetermined: its commit request got no response',
  );
});

test('a success without a response to its commit blames the client, not a store', () => {
  const lost = [['ok', undefined]] as const;
  expect(check(lost).evidence).toMatchObject({ kind: 'symptom', component: 'unknown' });
  expect(check(lost, { unanswered: [0] }).evidence).toMatchObject({ component: 'client' });
});
