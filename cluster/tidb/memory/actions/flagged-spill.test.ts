import { expect, test } from 'vitest';
import { memoryNode } from '../../../../testing/sql/memory-node.ts';
import { SimWorld, sleep } from '../../../sim/index.ts';
import { SessionMemory } from '../session-memory.ts';
import type { LimitKind } from './action.ts';
import { FlaggedSpill } from './flagged-spill.ts';

const QUOTA = 1000;

/** Bytes of an operator that it cannot spill. */
const KEPT = 100;

/** A statement with two operators that can spill; the one added last is triggered first. */
function twoOperators(limit: LimitKind = 'soft') {
  const process = new SimWorld('1', { minUs: 1, tailUs: 0 }).start(1, 'tidb-0');
  const session = new SessionMemory(memoryNode({ process, profile: 'v8.5.0' }), 1, {
    quota: QUOTA,
    oomAction: 'cancel',
    spillAllowed: true,
    sql: 'SELECT',
    bufferedBytes: 0,
    inTransaction: false,
    exceeded: () => {},
  });
  session.begin(undefined);
  const { statement } = session;
  const operators = [300, 400].map((bytes, id) => {
    const held = statement.newExecutorTracker(id);
    held.charge(bytes);
    const frame = { package: 'executor', method: 'Action', file: 'spill.go', line: undefined };
    const spill = new FlaggedSpill(statement, {
      name: 'agg-spill',
      operator: 'HashAgg',
      frame,
      message: '',
      held,
      minShareDivisor: 5,
      writable: () => bytes - KEPT,
    });
    statement.addAction(spill, limit);
    return { held, spill };
  });
  return {
    process,
    session,
    second: operators[0] as (typeof operators)[number],
    first: operators[1] as (typeof operators)[number],
  };
}

test('the first operator in the chain shields the others while it holds enough memory', () => {
  const { session, first } = twoOperators();
  expect(session.tracker.untried()).toEqual([{ action: 'agg-spill', bytes: 300 }]);
  first.held.release(300);
  expect(session.tracker.untried()).toEqual([{ action: 'agg-spill', bytes: 200 }]);
});

test('an operator that has read all its input frees nothing, but shields the others', () => {
  const { session, first } = twoOperators();
  first.spill.ignored = true;
  expect(session.tracker.untried()).toEqual([]);
  first.held.release(300);
  expect(session.tracker.untried()).toEqual([{ action: 'agg-spill', bytes: 200 }]);
});

test('an operator that is spilling does not count as untried', () => {
  const { process, session, first } = twoOperators();
  process.spawn(first.spill.write(sleep(process, 10)));
  process.world.scheduler.runUntil(5);
  expect(session.tracker.untried()).toEqual([]);
  process.world.scheduler.runUntil(20);
  expect(session.tracker.untried()).toEqual([{ action: 'agg-spill', bytes: 300 }]);
});
