import { expect, test } from 'vitest';
import type { Fate } from '../../cluster/invariants/transaction-rules.ts';
import { NOTHING_KNOWN } from '../../testing/clockwork.ts';
import { runCheck } from '../check.ts';
import type { Op } from '../history.ts';
import { AcknowledgedOutcomes, OUTCOME_CHECK } from './acknowledged-outcomes.ts';

/** The check's result for operations, each with the fate of its transaction. */
function judged(
  ops: readonly (readonly [outcome: Op['outcome'], fate: Fate | undefined])[],
  { locked = [] as readonly number[], unanswered = [] as readonly number[], isOver = true } = {},
) {
  const told = new AcknowledgedOutcomes({
    ...NOTHING_KNOWN,
    fateOf: (startTs) => ops[startTs]?.[1],
    undecided: () => new Set(locked),
    unanswered: () => new Set(unanswered),
  });
  for (const [index, [outcome]] of ops.entries()) {
    const times = { invokedAtUs: index, completedAtUs: index, startTs: index };
    const error = outcome === 'ok' ? {} : { error: '2013 Lost connection' };
    told.add({ index, process: 0, f: 'txn', outcome, value: null, ...times, ...error });
  }
  return runCheck(OUTCOME_CHECK, { outcomes: told, atRest: isOver });
}

test('told outcomes and fates agree', () => {
  const { verdict, examined, note } = judged([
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

test('a failure that was committed is found, and the first of several speaks', () => {
  const result = judged([
    ['ok', 'committed'],
    ['fail', 'committed'],
    ['ok', 'rolled back'],
  ]);
  expect(result).toMatchObject({ verdict: 'invalid', ops: [1], atUs: 1 });
  expect(result.cause).toBe(
    'txn #1 was reported as failed (Lost connection), but its transaction was committed; 1 more was misreported',
  );
});

test('a success without a trace is lost, unless a key is still locked by it or the run was cut short', () => {
  const lost = [['ok', undefined]] as const;
  expect(judged(lost).cause).toBe('txn #0 was reported as committed, but its transaction was lost');
  expect(judged(lost, { locked: [0] }).verdict).toBe('valid');
  expect(judged(lost, { isOver: false }).verdict).toBe('valid');
});

test('a commit without an answer is not reported as failed, whatever became of it', () => {
  const failed = [['fail', 'rolled back']] as const;
  expect(judged(failed).verdict).toBe('valid');
  expect(judged(failed, { unanswered: [0] }).cause).toBe(
    'txn #0 was reported as failed (Lost connection), but its transaction was asked to commit and never answered',
  );
});
