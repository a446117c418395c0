import { expect, test } from 'vitest';
import { isolatingStatements } from './isolating-statements.ts';

function joinsOn(...versions: (string | undefined)[]): Set<string | undefined> {
  const joins = isolatingStatements(...versions).filter(({ sql }) => sql.includes('+ HASH_JOIN('));
  return new Set(joins.map(({ settings }) => /join_version = '(\w+)/.exec(settings.join())?.[1]));
}

test('no statement leaves the choice of its hash join to a default', () => {
  expect(joinsOn(undefined, 'v8.5.3')).toEqual(new Set(['legacy', 'optimized']));
});

test('a release with one hash join gets no variable that it would refuse', () => {
  expect(joinsOn('v7.5.5', 'v7.5.5')).toEqual(new Set([undefined]));
});
