import { expect, test } from 'vitest';
import { ComparisonOrder } from './comparison-order.ts';
import type { SampledStatement } from './samples.ts';

function running(sql: string, ...changedLines: string[]): SampledStatement {
  const scenario = { setup: [], settings: [], past: [], sql, quotaBytes: 1 };
  return { scenario, operators: [], changedLines };
}

function firstOf(order: ComparisonOrder, count: number): (string | undefined)[] {
  return Array.from({ length: count }, () => order.next()?.scenario.sql);
}

test('a line that one statement runs gets its turn before a common line gets a second', () => {
  const common = Array.from({ length: 30 }, () => running('SELECT', 'common.go:1'));
  const all = [running('SHOW'), ...common, running('UPDATE', 'common.go:1', 'rare.go:1')];
  expect(firstOf(new ComparisonOrder(all), 4)).toEqual(['SELECT', 'UPDATE', 'SELECT', 'SELECT']);
});

test('a line that has shown a difference leaves its turns to the others', () => {
  const [first, ...others] = ['a', 'a', 'b', 'b'].map((line) => running(line, line));
  const order = new ComparisonOrder([first as SampledStatement, ...others]);
  order.found(order.next() as SampledStatement);
  expect(firstOf(order, 4)).toEqual(['b', 'b', 'a', undefined]);
});
