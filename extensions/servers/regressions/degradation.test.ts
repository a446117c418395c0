import { expect, test } from 'vitest';
import type { ExecutionRecord } from '../../../checker/contract/execution.ts';
import { judge } from '../../../checker/contract/judge.ts';
import { signatureOf } from '../../../checker/contract/signature.ts';
import { findDegradations } from './degradation.ts';
import type { QuotaRepeater } from './quota-ladder.ts';

const MIB = 2 ** 20;
const OPERATORS = ['Sort', 'TableReader'];

/** A Sort over a reader, in MiB. It spills under a quota between `least` and its whole need. */
interface Model {
  readonly sort: number;
  readonly reader: number;
  readonly least: number;
  /** That of a transaction, which counts against the quota but not in the statement's peak. */
  readonly buffer?: number;
}

const HEALTHY: Model = { sort: 14, reader: 2, least: 2 };

function serverOf({ sort, reader, least, buffer = 0 }: Model): QuotaRepeater {
  const needBytes = (sort + reader) * MIB;
  return {
    baselineOf: async (repro) => ({
      ...repro,
      plan: '',
      operators: OPERATORS,
      needBytes,
      tookUs: 1,
    }),
    async executeOnce({ scenario }) {
      const { sql, quotaBytes } = scenario;
      const degraded = quotaBytes >= least * MIB ? 'spilled' : 'cancelled';
      return {
        sql,
        quotaBytes,
        scenario,
        ending: quotaBytes >= needBytes + buffer * MIB ? 'completed' : degraded,
      };
    },
    analyzedPlan: async () => ({
      columns: ['id', 'memory'],
      rows: [
        ['Sort_4', `${sort} MB`],
        ['└─TableReader_8', `${reader * 1024} KB`],
      ],
      affectedRows: 0,
      lastInsertId: 0,
      warnings: 0,
    }),
  };
}

async function differences(build: Partial<Model>, base: Partial<Model> = {}): Promise<string[]> {
  const scenario = { setup: [], settings: [], past: [], sql: 'SELECT 1', quotaBytes: 0 };
  const found: ExecutionRecord[] = [];
  const sides = {
    build: serverOf({ ...HEALTHY, ...build }),
    base: serverOf({ ...HEALTHY, ...base }),
  };
  const compared = await findDegradations([{ scenario, operators: OPERATORS }], {
    pairs: [sides, sides],
    first: [],
    untilUs: 1,
    nowUs: () => 0,
    stopping: () => false,
    found: (record) => found.push(record),
  });
  expect(compared).toBe(1);
  return found.flatMap((record) =>
    judge(record).map((one) => `${signatureOf(one)}; ${one.observed}`),
  );
}

test('equal builds, a difference of a fifth, and a new spill are no degradation', async () => {
  expect(await differences({})).toEqual([]);
  expect(await differences({ sort: 17, least: 2.4 })).toEqual([]);
  expect(await differences({}, { least: 16 })).toEqual([]);
});

test('a lost spill is named with its operator and the quota of the base', async () => {
  expect(await differences({ least: 16 })).toEqual([
    'wrong error: cancelled where the base spills in Sort; the statement was cancelled; on the base it spilled and completed under 2.4 MiB',
  ]);
});

test('memory that is counted twice is blamed on the operator that holds it', async () => {
  const [found] = await differences({ reader: 6, least: 6 });
  expect(found).toMatch(/^excess memory: needs a larger quota than the base in TableReader;/);
});

test('a statement whose memory is no longer tracked escapes its quota', async () => {
  const [found] = await differences({ sort: 0 });
  expect(found).toMatch(/^excess memory: escapes the quota that stops the base in Sort;/);
});

test.each([1.4, 1.5, 2, 3])('a write that needs %d times the quota is found', async (factor) => {
  const write = { sort: 0, reader: 1, least: Number.POSITIVE_INFINITY };
  const [found] = await differences(
    { ...write, buffer: 12 * factor - 1 },
    { ...write, buffer: 11 },
  );
  expect(found).toMatch(/^excess memory: needs a larger quota than the base/);
});

test('a build that keeps the rows which its base streams needs a larger quota', async () => {
  const streaming = { sort: 0, reader: 0.01, least: Number.POSITIVE_INFINITY };
  expect(await differences(streaming, streaming)).toEqual([]);
  const [found] = await differences({ ...streaming, reader: 2 }, streaming);
  expect(found).toMatch(/^excess memory: needs a larger quota than the base in TableReader;/);
});
