import { expect, test } from 'vitest';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { judge } from '../../../checker/contract/judge.ts';
import { signatureOf } from '../../../checker/contract/signature.ts';
import { findDegradations } from './degradation.ts';
import type { QuotaRepeater } from './quota-ladder.ts';
import type { SampledStatement } from './samples.ts';

const MIB = 2 ** 20;
const OPERATORS = ['Sort', 'TableReader'];

/** A Sort over a reader, in MiB. It spills under a quota between `least` and its whole need. */
interface Model {
  readonly sort: number;
  readonly reader: number;
  readonly least: number;
  /** That of a transaction, which counts against the quota but not in the statement's peak. */
  readonly buffer?: number;
  /** What each earlier execution leaves in its session. */
  readonly kept?: number;
  /** Its peak before a cancellation, as a multiple of its quota. */
  readonly overshoot?: number;
  /** Its time if it gets a KILL. */
  readonly killSeconds?: number;
  /** The error of its cancellation. */
  readonly error?: string;
  /** Under this quota alone, in bytes, the error loses its code. */
  readonly losesCodeAt?: number;
}

const WITHOUT_CODE =
  '1105 [executor:8175]Your query has been cancelled due to exceeding the allowed memory limit';

const HEALTHY: Model = { sort: 14, reader: 2, least: 2 };

function serverOf(model: Model): QuotaRepeater {
  const { sort, reader, least, buffer = 0, kept = 0, overshoot = 1, killSeconds = 0.06 } = model;
  const needBytes = (sort + reader) * MIB;
  const tookUs = 200_000;
  return {
    baselineOf: async (repro) => ({ ...repro, plan: 'a', operators: OPERATORS, needBytes, tookUs }),
    async executeOnce({ scenario }) {
      const { sql, quotaBytes, executions = 1, event } = scenario;
      const record = { sql, quotaBytes, scenario };
      if (event) return { ...record, event, ending: 'interrupted', seconds: killSeconds };
      const roomBytes = quotaBytes - (buffer + (executions - 1) * kept) * MIB;
      const operatorBytes = { Sort: sort * MIB, TableReader: reader * MIB };
      const analyzed = sql.startsWith('EXPLAIN ANALYZE') && { accounting: { operatorBytes } };
      if (roomBytes >= needBytes)
        return { ...record, ...analyzed, ending: 'completed', memoryBytes: needBytes };
      if (roomBytes >= least * MIB) return { ...record, ending: 'spilled' };
      const { error = quotaBytes === model.losesCodeAt ? WITHOUT_CODE : '8175 cancelled' } = model;
      return { ...record, ending: 'cancelled', error, memoryBytes: quotaBytes * overshoot };
    },
  };
}

async function differences(
  build: Partial<Model>,
  base: Partial<Model> = {},
  sampled: Partial<SampledStatement> = {},
): Promise<string[]> {
  const past = base.buffer ? ['BEGIN'] : [];
  const scenario = { setup: [], settings: [], past, sql: 'SELECT 1', quotaBytes: 0 };
  const found: ExecutionRecord[] = [];
  const sides = {
    build: serverOf({ ...HEALTHY, ...build }),
    base: serverOf({ ...HEALTHY, ...base }),
  };
  const compared = await findDegradations([{ scenario, operators: OPERATORS, ...sampled }], {
    pairs: [sides, sides],
    fixed: [],
    leftUs: () => 1,
    stopping: () => false,
    found: (record) => found.push(record),
  });
  expect(compared).toHaveLength(1);
  return found.flatMap((record) =>
    judge(record).map((one) => `${signatureOf(one)}; ${one.observed}`),
  );
}

test('equal builds, a difference of a fifth, and a new spill are no degradation', async () => {
  expect(await differences({})).toEqual([]);
  expect(await differences({ sort: 17, least: 2.4 })).toEqual([]);
  expect(await differences({}, { least: 16 })).toEqual([]);
  // Readers vary more between two servers than operators do.
  expect(await differences({ reader: 3 })).toEqual([]);
});

test('a lost spill is named with its operator and the quota of the base', async () => {
  expect(await differences({ least: 16 })).toEqual([
    'wrong error: cancelled where the base spills in Sort; the statement was cancelled; on the base it spilled and completed under 2.6 MiB',
  ]);
});

test('a cancellation that has lost its code is reported, unless the base has lost it too', async () => {
  const error = WITHOUT_CODE;
  expect(await differences({ error })).toEqual([
    `wrong error: 1105 where the base returns 8175 in Sort; the statement failed with error ${error}`,
  ]);
  expect(await differences({ error }, { error })).toEqual([]);
  expect(await differences({}, { error })).toEqual([]);
});

test('a statement is also compared under the quota that led it into the change', async () => {
  const aimed = { changedLines: ['a.go:7'], quotaOfLine: new Map([['a.go:7', 5000]]) };
  expect(await differences({ losesCodeAt: 5000 })).toEqual([]);
  expect(await differences({ losesCodeAt: 5000 }, {}, aimed)).toEqual([
    expect.stringMatching(/^wrong error: 1105 where the base returns 8175 in Sort;/),
  ]);
});

test('memory that is counted twice is blamed on the operator that holds it', async () => {
  // The peak of the whole statement grows by only an eighth.
  expect(await differences({ reader: 4 })).toEqual([
    'excess memory: tracks more memory than the base in TableReader; TableReader tracked 4.0 MiB; on the base at most 2.0 MiB',
  ]);
});

test('so is memory that is no longer tracked', async () => {
  const [found] = await differences({ sort: 0 });
  expect(found).toMatch(/^excess memory: tracks less memory than the base in Sort;/);
});

test('on a tiny table, lost tracking counts, and added tracking does not', async () => {
  const [small, large] = [0.001, 0.004].map((sort) => ({ sort, reader: 0, least: 1 }));
  expect(await differences(large as Model, small)).toEqual([]);
  const [found] = await differences(small as Model, large);
  expect(found).toMatch(/^excess memory: tracks less memory than the base in Sort;/);
});

test('a write whose buffer is no longer tracked escapes its quota', async () => {
  const write = { sort: 0, reader: 1, least: Number.POSITIVE_INFINITY };
  const [found] = await differences(write, { ...write, buffer: 11 });
  expect(found).toMatch(/^excess memory: escapes the quota that stops the base/);
});

test('a statement that stops later is found by its peak, or by its time', async () => {
  expect(await differences({ overshoot: 1.5, killSeconds: 0.1 })).toEqual([]);
  const [byPeak] = await differences({ overshoot: 3 });
  expect(byPeak).toMatch(
    /^excess memory: tracks more memory than the base before it stops in Sort;/,
  );
  expect(await differences({ killSeconds: 0.2 })).toEqual([
    'hang: stops later than on the base in Sort; the statement stopped after 200 ms; on the base at most 60 ms',
  ]);
});

test('memory that earlier executions of its session have kept is found', async () => {
  const [found] = await differences({ kept: 4 });
  expect(found).toMatch(/larger quota than the base in Sort; execution 4 in one session spilled/);
});

test.each([1.4, 1.5, 2, 3])('a write that needs %d times the quota is found', async (factor) => {
  const write = { sort: 0, reader: 1, least: Number.POSITIVE_INFINITY };
  const [found] = await differences(
    { ...write, buffer: 12 * factor - 1 },
    { ...write, buffer: 11 },
  );
  expect(found).toMatch(/^excess memory: needs a larger quota than the base/);
});

test('a build that keeps the rows which its base streams tracks more', async () => {
  const streaming = { sort: 0, reader: 0.01, least: Number.POSITIVE_INFINITY };
  expect(await differences(streaming, streaming)).toEqual([]);
  const [found] = await differences({ ...streaming, reader: 2 }, streaming);
  expect(found).toMatch(/^excess memory: tracks more memory than the base in TableReader;/);
});
