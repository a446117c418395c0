/**
 * Differential test against MariaDB, with about 300 random queries and DML statements.
 * `testing/sql/sql-oracle.ts` lists the allowed differences. To run more:
 *
 *     SQL_ORACLE_WORLDS=1000 SQL_ORACLE_SEED=7 npx vitest run cluster/tidb/mariadb.test.ts
 */
import * as fc from 'fast-check';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { Choices } from '../../cases/generated-sql/generate/choices.ts';
import { OperationGenerator } from '../../cases/generated-sql/generate/operations.ts';
import { Judge } from '../../cases/generated-sql/judge.ts';
import { SESSION_SETTINGS } from '../../cases/generated-sql/server.ts';
import type { Operation } from '../../cases/generated-sql/step.ts';
import { Transcript } from '../../cases/generated-sql/transcript.ts';
import { changeArbitrary } from '../../testing/sql/sql-change.ts';
import { type Result, SqlOracle, sessionOver, verdictOn } from '../../testing/sql/sql-oracle.ts';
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
}, 120_000);

afterAll(async () => {
  await oracle?.stop();
});

/** Our result, whether MariaDB agreed, and whether there were any rows. */
interface Comparison {
  readonly ours: Result;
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
  'the statements of the case generated-sql have the results of its model on both servers',
  async () => {
    const features = { dialect: 'mysql', savepoints: true, collations: true } as const;
    const server = { ...features, isOptimistic: false, limitsMemory: false };
    const choices = new Choices(new Rng(SQL_ORACLE_SEED, 'generated-sql'));
    const sessions = [(sql: string) => oracle.ours(sql), (sql: string) => oracle.theirs(sql)];
    for (const sql of SESSION_SETTINGS) await compare(sql);
    for (let round = 0; round < RUN.numRuns / 8; round++) {
      const generator = new OperationGenerator(choices, features, 4);
      const sides = sessions.map((answer) => ({
        judge: new Judge(server),
        transcript: new Transcript(sessionOver(answer), `round${round}_`),
      }));
      const run = async ({ steps }: Operation): Promise<void> => {
        for (const { judge, transcript } of sides) {
          for (const step of steps) await judge.run(step, transcript);
        }
      };
      await run(generator.first());
      for (let n = 0; n < 40; n++)
        await run(generator.next(sides[0]?.judge.committed ?? new Map()));
      await run({
        f: 'read',
        steps: [{ kind: 'read', tables: generator.tables.map(({ name }) => name), turn: round }],
      });
      const [ours, theirs] = sides.map(({ transcript: { counts } }) => {
        const { writes, violations, results, contents, unsupported } = counts;
        return { writes, violations, results, contents, unsupported };
      });
      expect(ours).toEqual({ ...theirs, unsupported: undefined });
      expect(ours?.results).toBeGreaterThan(0);
    }
  },
  TIME_LIMIT_MS,
);
