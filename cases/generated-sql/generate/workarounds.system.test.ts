import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { Dialect } from '../../../cluster/shared/session.ts';
import { Rng } from '../../../cluster/sim/rng.ts';
import { type MariaDb, startMariaDb } from '../../../testing/programs/mariadb.ts';
import { Choices } from '../../shared/choices.ts';
import { constant, type ModelExpression } from '../model/expression.ts';
import { selectSql } from '../model/select.ts';
import { sessionSettings } from '../server.ts';
import { extreme } from './aggregates.ts';
import { libraryQuery } from './library.ts';
import { randomQuery } from './queries.ts';
import { NARROW, randomTables } from './schema.ts';
import { type ColumnScope, StatementState } from './scope.ts';
import { randomVariants } from './variants.ts';
import { opaque, widened, withSafeLiterals } from './workarounds.ts';

/** The version in which the wrong results were observed. Others may have corrected them. */
const OBSERVED_IN = '10.11.19';

const TABLES = [
  'CREATE TABLE t (id INT PRIMARY KEY, a INT, small TINYINT, d DECIMAL(6,2), u BIGINT UNSIGNED, ' +
    's VARCHAR(6), KEY (a), KEY (small), KEY (u)) COLLATE utf8mb4_general_ci',
  "INSERT INTO t VALUES (1, NULL, NULL, -2.00, 7, 'a'), " +
    "(501, 1, 1, 0.50, 18446744073709551612, 'a ')",
  'CREATE TABLE tiny (a TINYINT, b TINYINT, KEY (a, b)) SELECT 127 AS a, 127 AS b',
  'CREATE TABLE many (id INT PRIMARY KEY, a INT) SELECT seq AS id, seq AS a FROM seq_1_to_100',
];

function expression(sql: string): ModelExpression {
  return { ...constant('int', null), sql };
}

const WRONG_RESULTS: [title: string, query: (scope: ColumnScope) => string, rows: unknown[]][] = [
  [
    '<=> beside = on the same columns',
    (scope) =>
      'SELECT x.id FROM t x STRAIGHT_JOIN t y FORCE INDEX (a) ' +
      `ON ${opaque(scope, expression('x.a <=> y.a')).sql} AND x.a = y.a`,
    [501],
  ],
  [
    'ALL over unsigned values',
    (scope) =>
      `SELECT id FROM t WHERE ${opaque(scope, expression('11 < ALL (SELECT u FROM t)')).sql}`,
    [],
  ],
  [
    'MIN from an index, with a value out of range',
    (scope) =>
      `SELECT ${extreme(scope, 'MIN', expression('b')).sql} FROM tiny WHERE a = 227 AND b = 325`,
    [null],
  ],
  [
    'a remainder of zero',
    (scope) => `SELECT id FROM t WHERE ${widened(scope, expression('d % 1.00')).sql} = 0`,
    [1],
  ],
  [
    'NOT IN with a value out of range',
    (scope) =>
      'SELECT id FROM t WHERE id NOT IN ' +
      `(SELECT ${widened(scope, expression('y.small')).sql} FROM t y)`,
    [],
  ],
  [
    'NOT IN with a value out of the range of a materialized subquery',
    () => 'SELECT id FROM t WHERE id * 1000000.00 NOT IN (SELECT NULLIF(y.d, 0.50) FROM t y)',
    [],
  ],
  [
    'a JSON path with last',
    (scope) => withSafeLiterals(scope, "SELECT HEX(JSON_EXTRACT('[1, 2]', '$[last]')) FROM t"),
    ['32', '32'],
  ],
  [
    'INSERT() into a hexadecimal literal',
    (scope) => withSafeLiterals(scope, "SELECT LENGTH(INSERT(x'61', 1, 0, 'x')) FROM t"),
    [2, 2],
  ],
  [
    'a subquery on strings that differ in trailing spaces',
    () => "SELECT id FROM t x WHERE (SELECT COUNT(*) FROM t WHERE x.s LIKE '_') > 0",
    [1],
  ],
  [
    'a derived table in an outer join',
    () =>
      'SELECT x.id FROM t x LEFT JOIN (SELECT IFNULL(a, 2) AS r FROM t WHERE d > 9) y ' +
      'ON x.id = 3 WHERE y.r NOT IN (SELECT id FROM t z WHERE z.id = x.id)',
    [],
  ],
  [
    'IN on a grouped derived table',
    () =>
      'SELECT x.n FROM (SELECT id, COUNT(*) AS n FROM many GROUP BY id, a) x ' +
      'WHERE x.id IN (SELECT id % 499 FROM t)',
    ['1', '1'],
  ],
];

describe('MariaDB returns the right rows only with the workaround', () => {
  let server: MariaDb;

  beforeAll(async () => {
    server = await startMariaDb();
    for (const sql of ['CREATE DATABASE d', 'USE d', ...TABLES]) await server.connection.query(sql);
  });

  afterAll(() => server?.stop());

  async function columnOf(sql: string): Promise<unknown[]> {
    const [rows] = await server.connection.query({ sql, rowsAsArray: true });
    return (rows as unknown[][]).flat();
  }

  async function writtenFor(
    dialect: Dialect,
    query: (scope: ColumnScope) => string,
  ): Promise<unknown[]> {
    const settings = ['SET optimizer_switch = DEFAULT', ...sessionSettings(dialect)];
    for (const sql of settings) await server.connection.query(sql);
    const statement = new StatementState(new Choices(new Rng('1', 'unused')), [], NARROW, dialect);
    return columnOf(query(statement.scope([])));
  }

  test.each(WRONG_RESULTS)('%s', async (_, query, rows) => {
    expect(await writtenFor('mysql', query)).toEqual(rows);
    const [version] = await columnOf('SELECT VERSION()');
    if (!String(version).startsWith(OBSERVED_IN)) return;
    expect(await writtenFor('tidb', query)).not.toEqual(rows);
  });

  test('a widened integer above the signed range is still found in an index', async () => {
    const query = (scope: ColumnScope): string =>
      `SELECT id FROM t WHERE u IN (SELECT ${widened(scope, expression('y.u')).sql} ` +
      'FROM t y WHERE y.u = 18446744073709551612)';
    expect(await writtenFor('mysql', query)).toEqual([501]);
  });
});

describe('only TiDB is sent', () => {
  /** The text of 4,000 queries. Each ends with the checks of its variants. */
  function queriesFor(dialect: Dialect): string[] {
    const choices = new Choices(new Rng('1', 'workarounds'));
    return Array.from({ length: 4000 }, (_, at) => {
      const statement = new StatementState(choices, randomTables(choices, true), NARROW, dialect);
      const select = at % 4 === 0 ? libraryQuery(statement) : randomQuery(statement);
      const checks = randomVariants(statement, select).map(({ check }) => check);
      return `${selectSql(select)} -- ${checks.join()}`;
    });
  }
  const [forTidb, forMysql] = [queriesFor('tidb'), queriesFor('mysql')];

  test.each([
    ['<=> between columns', /(?<!IF\(TRUE, )\(x\d+\.\w+ <=> x/],
    ['ANY or ALL', /(?<!IF\(TRUE, )\(x\d+\.\w+ \S+ (ANY|ALL) /],
    ['a DECIMAL remainder', /% -?\d+\.\d\d\)(?! \+ 0\.0\))/],
    ['IN with a subquery on an integer column', / IN \(SELECT x\d+\.id /],
    ['a JSON path with last', /\[last\]/],
    ['a hexadecimal literal', /x'61'/],
    ['a DISTINCT aggregate with little memory', /\(DISTINCT .*quota$/],
    ['MIN or MAX of a column', /(MIN|MAX)\(x\d/],
  ])('%s', (_, pattern) => {
    expect(forTidb.some((sql) => pattern.test(sql))).toBe(true);
    expect(forMysql.filter((sql) => pattern.test(sql))).toEqual([]);
  });
});
