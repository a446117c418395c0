import { expect, test } from 'vitest';
import { PANIC } from '../../reports/wording/panics.ts';
import type { InvolvedStatement } from '../../rules/evidence.ts';
import { BREACH_LOG } from '../../testing/samples/sample-breach.ts';
import { windowOf } from '../store/log-files.ts';
import { loggedMemoryEvents } from './logged-memory-events.ts';

const STATEMENT: InvolvedStatement = {
  sql: 'select sum(balance)',
  node: 'tidb-0',
  connection: 921,
  beganUs: 0,
  quotaBytes: 2 ** 30,
};
const LINES = BREACH_LOG.slice(0, -1).map((line, atUs) => ({ atUs, node: 'tidb-0', line }));

function actionsOf(statement: InvolvedStatement): string[] {
  const logs = { window: () => windowOf(LINES, Infinity) };
  const events = loggedMemoryEvents(statement, LINES.length, logs) ?? [];
  return [...new Set(events.flatMap((event) => (event.kind === 'memory' ? [event.text] : [])))];
}

test('the log of issue 32624 shows the throttling, the spill and the panic', () => {
  expect(actionsOf(STATEMENT)).toEqual(['rate-limit', 'delegate', 'spill', PANIC]);
});

test('the lines of another node are not actions of the statement', () => {
  expect(actionsOf({ ...STATEMENT, node: 'tidb-1' })).toEqual([]);
});

test('a spill under another quota is not an action of the statement', () => {
  expect(actionsOf({ ...STATEMENT, quotaBytes: 2 ** 20 })).not.toContain('spill');
});
