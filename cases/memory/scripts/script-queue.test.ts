import { expect, test } from 'vitest';
import { Rng } from '../../../cluster/sim/index.ts';
import { Choices } from '../../shared/choices.ts';
import type { SqlScript } from './parse-script.ts';
import { inRunningOrder } from './script-queue.ts';

function scriptOf(database: string, rank: number, characters: number): SqlScript {
  const steps = [{ line: 1, sql: 'x'.repeat(characters) }];
  return { database, rank, files: [{ name: database, steps }] };
}

test('a changed script runs first, and a long script of a low rank waits for much shorter ones', () => {
  const scripts = [
    scriptOf('long of the executor', 2, 100_000),
    scriptOf('other', 3, 5000),
    scriptOf('namesake', 1, 5000),
    scriptOf('changed', 0, 900_000),
  ];
  for (let seed = 1; seed <= 20; seed++) {
    const order = inRunningOrder(scripts, new Choices(new Rng(String(seed), 'order')));
    expect(order.map(({ database }) => database)).toEqual([
      'changed',
      'namesake',
      'other',
      'long of the executor',
    ]);
  }
});
