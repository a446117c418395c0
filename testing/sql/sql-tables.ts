/**
 * Three tables with columns of every kind and random rows: small values that often collide, the
 * limits of each type, strings on which collations differ, and NULLs. The columns are fixed, so
 * that queries can be generated independently of the rows; the indexes are random.
 */
import * as fc from 'fast-check';

/** Qualified names of the columns in scope, by type. */
export interface ColumnsInScope {
  readonly int: readonly string[];
  readonly decimal: readonly string[];
  readonly text: readonly string[];
}

/** Names of the tables. */
export const TABLES = ['t0', 't1', 't2'] as const;
/** One of the tables. */
export type TestTableName = (typeof TABLES)[number];

interface Shape {
  readonly columns: string;
  /** Secondary indexes, of which a random subset is created. */
  readonly keys: readonly string[];
  readonly values: readonly fc.Arbitrary<string>[];
}

/** NULL one time in six. */
function orNull(value: fc.Arbitrary<string>): fc.Arbitrary<string> {
  return fc.oneof({ weight: 5, arbitrary: value }, { weight: 1, arbitrary: fc.constant('NULL') });
}

function mostly(small: fc.Arbitrary<string>, rare: readonly string[]): fc.Arbitrary<string> {
  const extremes = { weight: 1, arbitrary: fc.constantFrom(...rare) };
  return fc.oneof({ weight: 8, arbitrary: small }, extremes);
}

const small = fc.integer({ min: -4, max: 5 }).map(String);
const natural = fc.nat(6).map(String);
const int = mostly(small, ['2147483647', '-2147483648', '1000000']);
const bigint = mostly(small, ['9223372036854775807', '-9223372036854775808', '9007199254740993']);
const unsigned = mostly(natural, ['18446744073709551615', '9223372036854775808']);

/** String literals that are edge cases for collations, numeric conversion or LIKE. */
// biome-ignore format: a word list is easier to scan in rows
export const textLiterals = [
  "''", "'a'", "'b'", "'ab'", "'A'", "'a '", "'aB'", "'abc'", "'x%'", "'_'", "'0'", "'1'",
  "'10'", "'1.5'", "'-2'", "'1e1'", "'2x'", "' 3'", "'é'", "'𝄞'", "'it''s'", "'b\\\\'",
];
const text = fc.constantFrom(...textLiterals);
const money = fc
  .tuple(fc.integer({ min: -400, max: 400 }), fc.constantFrom(1, 25, 100))
  .map(([hundredths, step]) => ((hundredths * step) / 100).toFixed(2));
const fine = fc.integer({ min: -50_000, max: 50_000 }).map((units) => (units / 10_000).toFixed(4));

const SHAPES: Readonly<Record<TestTableName, Shape>> = {
  t0: {
    columns: 'id INT NOT NULL, a INT, b BIGINT, s VARCHAR(8), d DECIMAL(10,2)',
    keys: ['KEY ka (a)', 'KEY kb (b)', 'KEY ks (s, a)', 'KEY kd (d)'],
    values: [orNull(int), orNull(bigint), orNull(text), orNull(mostly(money, ['99999999.99']))],
  },
  t1: {
    columns: 'id BIGINT NOT NULL, a INT, b BIGINT UNSIGNED, s VARCHAR(8) NOT NULL, d DECIMAL(20,4)',
    keys: ['KEY ka (a, b)', 'KEY kb (b)', 'KEY ks (s)', 'KEY kd (d, a)'],
    values: [
      orNull(small),
      orNull(unsigned),
      text,
      orNull(mostly(fine, ['9999999999999999.9999', '-9999999999999999.9999'])),
    ],
  },
  t2: {
    columns: 'id SMALLINT NOT NULL, a TINYINT, b BIGINT NOT NULL, s CHAR(4), d DECIMAL(30,10)',
    keys: ['KEY ka (a)', 'KEY kb (b, s)', 'KEY ks (s)'],
    values: [
      orNull(mostly(small, ['127', '-128'])),
      bigint,
      orNull(fc.constantFrom(...textLiterals.filter((literal) => literal.length <= 6))),
      orNull(mostly(fine, ['0.0000000001', '12345678901234567890.1234567890'])),
    ],
  },
};

const PRIMARY_KEYS = [
  ', PRIMARY KEY (id) /*T![clustered_index] CLUSTERED */',
  ', PRIMARY KEY (id) /*T![clustered_index] NONCLUSTERED */',
  ', UNIQUE KEY ki (id)',
  '',
];

/** The columns of a table under an alias. */
export function columnsOf(alias: string): ColumnsInScope {
  return { int: [`${alias}.id`, `${alias}.a`, `${alias}.b`], ...restOf(alias) };
}

function restOf(alias: string): Pick<ColumnsInScope, 'decimal' | 'text'> {
  return { decimal: [`${alias}.d`], text: [`${alias}.s`] };
}

/** The columns of two sources combined. */
export function combined(left: ColumnsInScope, right: ColumnsInScope): ColumnsInScope {
  return {
    int: [...left.int, ...right.int],
    decimal: [...left.decimal, ...right.decimal],
    text: [...left.text, ...right.text],
  };
}

/** The values of a row after its id, in VALUES syntax. */
export function rowArbitrary(name: TestTableName): fc.Arbitrary<string> {
  return fc.tuple(...SHAPES[name].values).map((values) => values.join(', '));
}

/** Statements that create and fill one table. */
function tableArbitrary(name: TestTableName): fc.Arbitrary<string[]> {
  const { columns, keys } = SHAPES[name];
  const row = rowArbitrary(name);
  const rows = fc.oneof(
    { weight: 1, arbitrary: fc.array(row, { maxLength: 2 }) },
    { weight: 4, arbitrary: fc.array(row, { minLength: 4, maxLength: 9 }) },
  );
  return fc
    .tuple(fc.constantFrom(...PRIMARY_KEYS), fc.subarray([...keys]), rows)
    .map(([primary, chosen, tuples]) => {
      const parts = [columns + primary, ...chosen].join(', ');
      const create = `CREATE TABLE ${name} (${parts})`;
      if (tuples.length === 0) return [create];
      const numbered = tuples.map((tuple, i) => `(${i - 1}, ${tuple})`);
      return [create, `INSERT INTO ${name} VALUES ${numbered.join(', ')}`];
    });
}

/** Statements that create and fill all three tables. */
export const tablesArbitrary: fc.Arbitrary<string[]> = fc
  .tuple(...TABLES.map(tableArbitrary))
  .map((tables) => tables.flat());
