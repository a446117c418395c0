/**
 * Seeded defects of the operators that hold memory. Each breaks a property that holds without it.
 */
import { describe, expect, test } from 'vitest';
import {
  ChunkSourcePlan,
  chunkOf,
  columnAt,
  type OperatorRun,
  type OperatorSettings,
  runOperator,
} from '../../../testing/sql/operator-world.ts';
import { type BugName, NO_BUGS } from '../../shared/bugs.ts';
import type { Chunk } from '../chunk.ts';
import { BIGINT } from '../schema/catalog-type.ts';
import type { Aggregate } from './aggregate/aggregate.ts';
import { HashAgg } from './aggregate/hash/hash-agg.ts';
import { HashJoin } from './join/hash-join.ts';
import type { Plan } from './plan.ts';
import { Sort } from './sort/sort.ts';

const ROWS = 20_000;
const FIRST = columnAt(0, BIGINT);
const COUNT: Aggregate = { name: 'COUNT', distinct: false, args: [], separator: ',', type: BIGINT };

/** Chunks of one column: 0, 1, 2, …; throws after `failsAfter` rows. */
function numbers(rows: number, failsAfter = Infinity): ChunkSourcePlan {
  return new ChunkSourcePlan([BIGINT], rows, function* (): Iterable<Chunk> {
    for (let at = 0; at < rows; at += 1000) {
      if (at >= failsAfter) throw new Error('the store is gone');
      const values = Array.from({ length: Math.min(1000, rows - at) }, (_, row) => [at + row]);
      yield chunkOf([BIGINT], values);
    }
  });
}

const AGG = new HashAgg(numbers(ROWS), [FIRST], [COUNT], '');
const FAILING_INPUT = new HashAgg(numbers(ROWS, 5000), [FIRST], [COUNT], '');
const SORT = new Sort(numbers(ROWS), [{ compiled: FIRST, descending: true }]);
const JOIN = new HashJoin({
  type: 'inner',
  left: new ChunkSourcePlan([BIGINT], 2 * ROWS, () => [chunkOf([BIGINT], [[1], [7777], [19_999]])]),
  right: new ChunkSourcePlan([BIGINT], ROWS, () => [
    chunkOf(
      [BIGINT],
      Array.from({ length: ROWS }, (_, at) => [at]),
    ),
  ]),
  equal: [{ left: FIRST, right: FIRST }],
  other: [],
  info: '',
});

const UNPARALLEL = { concurrency: 1, quota: 1_400_000 } as const;
const PARALLEL = { profile: 'v8.5.0', quota: 3_000_000 } as const;

interface Case {
  readonly bug: BugName;
  readonly title: string;
  readonly plan: Plan;
  readonly settings: Partial<OperatorSettings>;
  /** The observed property; `sound` without the defect, anything else with it. */
  readonly seen: (run: OperatorRun) => unknown;
  readonly sound: unknown;
}

/** Whether every number appears once, with a count of 1. */
function complete({ rows }: OperatorRun): boolean {
  return new Set(rows).size === ROWS && rows.every((row) => row.endsWith('"1"'));
}

const CASES: readonly Case[] = [
  {
    bug: 'mem.hashAggSpill.wrongResult',
    title: 'spilling does not change the counts of a parallel aggregation',
    plan: AGG,
    settings: PARALLEL,
    seen: complete,
    sound: true,
  },
  {
    bug: 'mem.aggPartitionLost',
    title: 'every partition is merged',
    plan: AGG,
    settings: PARALLEL,
    seen: ({ rows }) => rows.length,
    sound: ROWS,
  },
  {
    bug: 'mem.aggKeepsMemory',
    title: 'an aggregation whose input fails releases its memory',
    plan: FAILING_INPUT,
    settings: {},
    seen: ({ left }) => left,
    sound: [0, 0, 0],
  },
  {
    bug: 'mem.mapGrowthNotCharged',
    title: 'buckets are tracked as maps double: 2^10 of each map and set in five pairs of workers',
    plan: AGG,
    settings: {},
    seen: ({ peak }) => (peak(0).memory ?? 0) > 5 * (344 + 344 + 152) * 2 ** 10,
    sound: true,
  },
  {
    bug: 'mem.spillModeNeverEnds',
    title: 'a row is spilled once per round that it waits, and there are few rounds',
    plan: AGG,
    settings: UNPARALLEL,
    seen: ({ peak }) => (peak(0).disk ?? 0) < 2 * 16 * ROWS,
    sound: true,
  },
  {
    bug: 'mem.spillFileLeak',
    title: 'no file is left behind',
    plan: AGG,
    settings: UNPARALLEL,
    seen: ({ left }) => left,
    sound: [0, 0, 0],
  },
  {
    bug: 'mem.spill.rowContainerRace',
    title: 'rows that arrive while a join starts to spill are joined too',
    plan: JOIN,
    settings: { quota: 60_000 },
    seen: ({ rows }) => rows,
    sound: ['"1" "1"', '"7777" "7777"', '"19999" "19999"'],
  },
  {
    bug: 'mem.sortPartitionLost',
    title: 'a sort that has spilled returns all its rows',
    plan: SORT,
    settings: { quota: 60_000 },
    seen: ({ rows }) => [rows.length, rows[0]],
    sound: [ROWS, '"19999"'],
  },
];

describe.each(CASES)('$title', ({ bug, plan, settings, seen, sound }) => {
  test('without the defect', () => {
    expect(seen(runOperator(plan, { ...settings, bugs: NO_BUGS, cancels: false }))).toEqual(sound);
  });

  test(`with ${bug} the property fails`, () => {
    const bugs = new Set([bug]);
    expect(seen(runOperator(plan, { ...settings, bugs, cancels: false }))).not.toEqual(sound);
  });
});
