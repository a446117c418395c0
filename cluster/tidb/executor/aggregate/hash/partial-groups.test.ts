import { expect, test } from 'vitest';
import { columnAt } from '../../../../../testing/sql/operator-world.ts';
import { type Column, IntColumn, StringColumn } from '../../../../shared/columns/column.ts';
import { Dictionary } from '../../../../shared/columns/dictionary.ts';
import { Rng } from '../../../../sim/index.ts';
import type { Chunk } from '../../../chunk.ts';
import { BIGINT, TEXT } from '../../../schema/catalog-type.ts';
import type { StatementContext } from '../../context.ts';
import { TABLE_BYTES } from '../../go-map-bytes.ts';
import { pagesOf, tuplesOf } from '../../rows/columns.ts';
import { Grouping, type GroupingSpec } from '../grouping.ts';
import { groupBytes } from './hash-agg-bytes.ts';
import { type GroupParts, PartialGroups } from './partial-groups.ts';

/** A dictionary of its own: one string with a blank at its end would rule digests out. */
const STRINGS = new Dictionary();
const NAMES = 6000;
for (let name = 0; name < NAMES; name++) STRINGS.code(`n${name}`);

const CONTEXT = {} as StatementContext;

/** Mostly as a store answers: each key once, in order of the codes. */
function answer(random: Rng): Chunk {
  const [names, values] = [new StringColumn(1, STRINGS), new IntColumn(1)];
  const [first, kind] = [random.nextInt(NAMES / 2), random.nextInt(12)];
  if (kind === 0) names.push(null);
  for (let name = first; name < NAMES && (kind !== 1 || names.length < 500); name++) {
    if (random.nextInt(4) > 0) names.push(`n${kind === 2 ? name >> 1 : name}`);
  }
  while (values.length < names.length) values.push(random.nextInt(7) || null);
  names.nullFree = kind !== 0;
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

/** The keys of each batch that a final worker gets, and its groups after that. */
function handedOver(groups: PartialGroups, { spec, concurrency }: GroupParts) {
  return groups.handOver(concurrency).map(({ batches, repeats }) => {
    const final = new Grouping(spec);
    for (const batch of batches) final.add(CONTEXT, batch);
    const { count } = final;
    for (const rows of repeats) final.add(CONTEXT, rows);
    const keys = batches.map((batch) => tuplesOf(batch).map(([key]) => key));
    return JSON.stringify([keys, count, tuplesOf(final.partials(CONTEXT))]);
  });
}

test.each(['1', '2'])('long answers, known or not, give what their pages give, seed %s', (seed) => {
  const random = new Rng(seed, 'answers');
  const answers = Array.from({ length: 8 }, () => answer(random));
  for (let round = 0; round < 24; round++) {
    const spec = specOf(random.nextInt(4) === 0 ? 'COUNT' : 'MAX');
    const tables = TABLE_BYTES[random.nextInt(3) === 0 ? 'v5.5.0-nightly' : 'v8.5.0'];
    const bytes = groupBytes(spec, [random.nextInt(2) === 0], tables);
    const parts = { ctx: CONTEXT, spec, bytes, concurrency: 2 + random.nextInt(3) };
    const chunks = Array.from(
      { length: 1 + (round % 4) },
      () => answers[random.nextInt(8)] as Chunk,
    );
    const spills = random.nextInt(3) === 0;
    const told = (groups: PartialGroups) => [
      groups.total,
      spills ? JSON.stringify(groups.shares(256).map(tuplesOf)) : handedOver(groups, parts),
    ];
    const pages = chunks.flatMap((chunk) => [...pagesOf(chunk)]);
    expect(told(groupsOf(chunks, parts))).toEqual(told(groupsOf(pages, parts)));
  }
});

test('the shares of an answer outlast the statement', () => {
  const spec = specOf('MAX');
  const bytes = groupBytes(spec, [true], TABLE_BYTES['v8.5.0']);
  const parts = { ctx: CONTEXT, spec, bytes, concurrency: 5 };
  const chunks = [answer(new Rng('1', 'answers'))];
  expect(groupsOf(chunks, parts).shares(5)).toBe(groupsOf(chunks, parts).shares(5));
});
