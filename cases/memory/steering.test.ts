import { expect, test } from 'vitest';
import type { ExecutionRecord } from '../../checker/contract/execution.ts';
import { judge } from '../../checker/contract/judge.ts';
import { Rng } from '../../cluster/sim/rng.ts';
import { Choices } from '../shared/choices.ts';
import type { ExplainedScenario } from './execute/scenario-runner.ts';
import { Steering } from './steering.ts';

const HUNG: ExecutionRecord = { sql: 'SELECT 1', quotaBytes: 1000, ending: 'hung', error: 'hung' };

function statement(): ExplainedScenario {
  const scenario = { setup: [], settings: [], past: [], sql: HUNG.sql, quotaBytes: 1000 };
  return { scenario, plan: '', operators: [] };
}

function earnedBy(statements: readonly ExplainedScenario[], isReal: boolean): number[] {
  const steering = new Steering(new Choices(new Rng('1', 'steering')), isReal);
  return statements.map((one) => steering.learn(HUNG, judge(HUNG), one));
}

test('on a real server, a statement that repeats its own finding loses executions', () => {
  const [first, second] = [statement(), statement()];
  expect(earnedBy([first, first, second], true)).toEqual([2, -12, 0]);
});

test('on the simulation, it loses none until the finding is well known', () => {
  const only = statement();
  expect(earnedBy(Array(7).fill(only), false)).toEqual([2, 0, 0, 0, 0, 0, -12]);
});
