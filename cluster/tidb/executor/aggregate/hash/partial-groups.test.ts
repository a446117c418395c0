import { expect, test } from 'vitest';
import { columnAt } from '../../../../../testing/sql/operator-world.ts';
import { type Column, NumberColumn, StringColumn } from '../../../../shared/columns/column.ts';
import { share } from '../../../../shared/columns/column-view.ts';
import { Dictionary } from '../../../../shared/columns/dictionary.ts';
import { Rng } from '../../../../sim/index.ts';
import type { Chunk } from '../../../chunk.ts';
import { BIGINT, TEXT } from '../../../schema/catalog-type.ts';
import type { StatementContext } from '../../context.ts';
import { TABLE_BYTES } from '../../go-map-bytes.ts';
import { pagesOf, tuplesOf, view } from '../../rows/columns.ts';
import { Grouping, type GroupingSpec } from '../grouping.ts';
import { mergeByCode } from './coded-merge.ts';
import { groupBytes } from './hash-agg-bytes.ts';
import { type GroupParts, PartialGroups } from './partial-groups.ts';

/** A separate dictionary, because one string with a trailing space would disable digests. */
const STRINGS = new Dictionary();
const NAMES = 6000;
for (let name = 0; name < NAMES; name++) STRINGS.code(`n${name}`);

const CONTEXT = {} as StatementContext;

/** Usually like a store's response: unique keys in code order. */
function response(random: Rng, nothing: null | 0 = null): Chunk {
  const [names, values] = [new StringColumn(1, STRINGS), new NumberColumn(1)];
  const [first, kind] = [random.nextInt(NAMES / 2), random.nextInt(12)];
  if (kind === 0) names.push(null);
  for (let name = first; name < NAMES && (kind !== 1 || names.length < 500); name++) {
    if (random.nextInt(4) > 0) names.push(`n${kind === 2 ? name >> 1 : name}`);
  }
  while (values.length < names.length) values.push(random.nextInt(7) || nothing);
  names.nullFree = kind !== 0;
  share(names, 'aggregation');
  return { columns: [names, values], length: names.length };
}

function specOf(name: 'MAX' | 'COUNT'): GroupingSpec {
  const call = { name, distinct: false, args: [columnAt(1, BIGINT)], separator: '', type: BIGINT };
  return { keys: [columnAt(0, TEXT)], aggregates: [call], merges: true };
}

function groupsOf(chunks: readonly Chunk[], parts: GroupParts): PartialGroups {
  const groups = new PartialGroups(parts);
  for (const chunk of chunks) groups.add(chunk, [chunk.columns[0] as Column]);
  return groups;
}

/** For each final worker: each batch's keys and new group count, and the results. */
function merged(workers: readonly PartialGroups[], parts: GroupParts, byCode: boolean) {
  const { spec, concurrency } = parts;
  const all = workers.map((groups) => ({ groups }));
  const newFinal = byCode ? mergeByCode(CONTEXT, spec, all) : () => new Grouping(spec);
  const shares = workers.map((groups) =>
    byCode
      ? groups.keyBatches(concurrency)
      : groups.shares(concurrency).map((rows) => [...pagesOf(rows)]),
  );
  return Array.from({ length: concurrency }, (_, to) => {
    const final = (newFinal ?? expect.unreachable)();
    const batches = shares.flatMap((each) => each[to] ?? []);
    const opened = batches.map((batch) => [
      tuplesOf(batch).map(([key]) => key),
      final.add(CONTEXT, batch).opened,
    ]);
    return JSON.stringify([opened, tuplesOf(final.results(CONTEXT))]);
  });
}

test.each(['1', '2'])(
  'long responses, cached or not, give the same result as their pages, seed %s',
  (seed) => {
    const random = new Rng(seed, 'answers');
    // No count is NULL.
    const [maxima, counts] = ([null, 0] as const).map((nothing) =>
      Array.from({ length: 8 }, () => response(random, nothing)),
    );
    for (let round = 0; round < 24; round++) {
      const responses = random.nextInt(4) === 0 ? counts : maxima;
      const spec = specOf(responses === counts ? 'COUNT' : 'MAX');
      const tables = TABLE_BYTES[random.nextInt(3) === 0 ? 'v5.5.0-nightly' : 'v8.5.0'];
      const bytes = groupBytes(spec, [random.nextInt(2) === 0], tables);
      const parts = { ctx: CONTEXT, spec, bytes, concurrency: 2 + random.nextInt(3) };
      const given = [1 + (round % 4), 1, random.nextInt(3)].map((length) =>
        Array.from({ length }, () => responses?.[random.nextInt(8)] as Chunk),
      );
      const spills = random.nextInt(3) === 0;
      const observe = (inputs: readonly Chunk[][], byCode: boolean) => {
        const workers = inputs.map((chunks) => groupsOf(chunks, parts));
        const spilled = (groups: PartialGroups) => JSON.stringify(groups.shares(256).map(tuplesOf));
        const totals = workers.map((groups) => groups.countBytes());
        return [totals, spills ? workers.map(spilled) : merged(workers, parts, byCode)];
      };
      const pages = given.map((chunks) => chunks.flatMap((chunk) => [...pagesOf(chunk)]));
      expect(observe(given, true)).toEqual(observe(pages, false));
    }
  },
);

test('keys are not merged by code if they are sparse or come from two dictionaries', () => {
  const spec = specOf('MAX');
  const bytes = groupBytes(spec, [true], TABLE_BYTES['v8.5.0']);
  const parts = { ctx: CONTEXT, spec, bytes, concurrency: 5 };
  const whole = response(new Rng('1', 'answers'));
  const [names, values] = [new StringColumn(1, new Dictionary()), new NumberColumn(1)];
  names.push('n1');
  values.push(1);
  const byCode = (...chunks: Chunk[]) => {
    const workers = chunks.map((chunk) => ({ groups: groupsOf([chunk], parts) }));
    return mergeByCode(CONTEXT, spec, workers) !== undefined;
  };
  expect(byCode(whole)).toBe(true);
  expect(byCode(view(whole, 0, 100))).toBe(false);
  expect(byCode(whole, { columns: [names, values], length: 1 })).toBe(false);
});

test('the shares of a response are cached across statements', () => {
  const spec = specOf('MAX');
  const bytes = groupBytes(spec, [true], TABLE_BYTES['v8.5.0']);
  const parts = { ctx: CONTEXT, spec, bytes, concurrency: 5 };
  const chunks = [response(new Rng('1', 'answers'))];
  expect(groupsOf(chunks, parts).shares(5)).toBe(groupsOf(chunks, parts).shares(5));
});
