/**
 * Differential test against MariaDB, with about 300 random queries and DML statements.
 * `testing/sql/sql-oracle.ts` lists the allowed differences. To run more:
 *
 *     SQL_ORACLE_WORLDS=1000 SQL_ORACLE_SEED=7 npx vitest run cluster/tidb/mariadb.system.test.ts
 */
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Choices } from '../../cases/shared/choices.ts';
import { GeneratedOnBoth } from '../../testing/sql/generated-on-both.ts';
import { changeArbitrary } from '../../testing/sql/sql-change.ts';
import { type OracleResult, SqlOracle, verdictOn } from '../../testing/sql/sql-oracle.ts';
import { queryArbitrary } from '../../testing/sql/sql-query.ts';
import { TABLES, tablesArbitrary } from '../../testing/sql/sql-tables.ts';
import { Rng } from '../sim/index.ts';

const { SQL_ORACLE_WORLDS = '8', SQL_ORACLE_SEED = '42' } = process.env;
const RUN = {
  seed: Number(SQL_ORACLE_SEED),
  numRuns: Number(SQL_ORACLE_WORLDS),
  // Report the first statement that differs; shrinking it would take minutes.
  endOnFailure: true,
};
const TIME_LIMIT_MS = 600_000 + 10_000 * RUN.numRuns;

let oracle: SqlOracle;

beforeAll(async () => {
  oracle = await SqlOracle.start();
});

afterAll(async () => {
  await oracle?.stop();
});

/** Our result, whether MariaDB agreed, and whether there were any rows. */
interface Comparison {
  readonly ours: OracleResult;
  readonly same: boolean;
  readonly rows: boolean;
}

/** Runs a statement on both; fails unless the results agree or may differ. */
async function compare(sql: string, ordered = false): Promise<Comparison> {
  const ours = await oracle.ours(sql);
  const theirs = await oracle.theirs(sql);
  const verdict = verdictOn(ours, theirs, ordered);
  if (verdict === 'different') expect(ours, sql).toEqual(theirs);
  const rows = ours.kind === 'rows' && ours.rows.length > 0;
  return { ours, same: verdict === 'same', rows };
}

/** Compares a query on both, then repeats ours with a quota that forces a spill. */
async function query(sql: string, ordered: boolean): Promise<Comparison> {
  const compared = await compare(sql, ordered);
  if (!compared.same) return compared;
  const spilled = await oracle.oursOnDisk(sql);
  const same = verdictOn(compared.ours, spilled, ordered) === 'same';
  if (!same) expect(spilled, `${sql}, spilled`).toEqual(compared.ours);
  return compared;
}

async function setUp(statements: readonly string[]): Promise<void> {
  await compare('COMMIT');
  for (const table of TABLES) await compare(`DROP TABLE IF EXISTS ${table}`);
  for (const sql of statements) await compare(sql);
}

test(
  'queries return the same results as MariaDB',
  async () => {
    const queries = fc.array(queryArbitrary, { minLength: 40, maxLength: 40 });
    const counts = { asked: 0, same: 0, rows: 0 };
    const property = fc.asyncProperty(tablesArbitrary, queries, async (tables, list) => {
      await setUp(tables);
      for (const { sql, ordered } of list) {
        const { same, rows } = await query(sql, ordered);
        counts.asked++;
        if (same) counts.same++;
        if (same && rows) counts.rows++;
      }
    });
    await fc.assert(property, RUN);
    expect(counts.same).toBeGreaterThan(counts.asked * 0.97);
    expect(counts.rows).toBeGreaterThan(counts.asked / 5);
    expect(oracle.spills).toBeGreaterThan(counts.asked / 5);
  },
  TIME_LIMIT_MS,
);

test(
  'DML leaves the same rows as in MariaDB, and consistent indexes',
  async () => {
    const changes = fc.array(changeArbitrary, { minLength: 6, maxLength: 6 });
    const begin = fc.constantFrom('COMMIT', 'BEGIN');
    const property = fc.asyncProperty(
      tablesArbitrary,
      begin,
      changes,
      async (tables, how, list) => {
        await setUp(tables);
        await compare(how);
        for (const sql of list) await compare(sql);
        for (const table of TABLES) await compare(`SELECT * FROM ${table}`);
        await compare('COMMIT');
        for (const table of TABLES) {
          expect(await oracle.ours(`ADMIN CHECK TABLE ${table}`)).toMatchObject({ kind: 'ok' });
        }
      },
    );
    await fc.assert(property, RUN);
  },
  TIME_LIMIT_MS,
);

test(
  'the statements of the case generated-sql have the same results as in MariaDB',
  async () => {
    const both = new GeneratedOnBoth(
      oracle,
      new Choices(new Rng(SQL_ORACLE_SEED, 'generated-sql')),
    );
    for (let round = 0; round < RUN.numRuns / 8; round++) await both.round(40);
    if (RUN.numRuns > 8) process.stdout.write(`${JSON.stringify(both.counts)}\n`);
    expect(both.differences).toEqual([]);
    const { same } = both.counts;
    expect(same).toBeGreaterThan(10 * RUN.numRuns);
  },
  TIME_LIMIT_MS,
);
