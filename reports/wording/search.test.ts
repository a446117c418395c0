import fc from 'fast-check';
import { expect, test } from 'vitest';
import { searchFor } from './search.ts';
import { short } from './wording.ts';

test.each([
  ['valid', 'invalid', false],
  ['Valid', 'seed 7 valid', true],
  ['connection 223', '[error="Out Of Memory Quota![conn_id=223]"]', true],
  ['conn=223', '[error="Out Of Memory Quota![conn_id=223]"]', true],
  ['tidb-1, connection 223:', 'tidb-1 [conn=223]', true],
  ['connection 223', '[conn=2231] [rows=223]', false],
  ['timeout', 'ErrTiKVServerTimeout', true],
  ['tikv-1', 'tikv-10', false],
  ['start_ts 8362655745', '[timestamp=8362655745]', true],
  ['…7808', 'group 1313819423612087808', true],
  ['7808', 'group 1313819423612087808', false],
])('a search for %j in %j is %s', (query, text, isFound) => {
  expect(searchFor(query)(text)).toBe(isFound);
});

test('any text finds itself, also as a page abbreviates it', () => {
  const word = fc.oneof(fc.string(), fc.bigInt({ min: 0n, max: 2n ** 63n }).map(String));
  fc.assert(
    fc.property(fc.array(word), (words) => {
      const text = words.join(' ');
      expect([searchFor(text)(text), searchFor(short(text))(text)]).toEqual([true, true]);
    }),
    { seed: 1, numRuns: 500 },
  );
});
