import type { Choices } from '../../shared/choices.ts';

/** `other` can only be compared, grouped and passed on. `small` is an integer below 100. */
export type ValueKind =
  | 'integer'
  | 'small'
  | 'fraction'
  | 'string'
  | 'wide'
  | 'time'
  | 'json'
  | 'other';

export interface RelationColumn {
  readonly name: string;
  readonly kind: ValueKind;
}

/** An item of a FROM clause. Besides its columns it has the unique integer `id`, to break ties. */
export interface QueryRelation {
  readonly sql: string;
  readonly columns: readonly RelationColumn[];
  /** Its wide column holds enough to show in a profile of the heap. */
  readonly hasWideRows?: true;
}

export interface Tables {
  readonly setup: readonly string[];
  readonly large: QueryRelation;
  /** The table that transactions write and lock. */
  readonly small: QueryRelation;
  /** Rows of the large table. */
  readonly rows: number;
  /** They belong to another case, which has neither point locks nor follower reads of its own. */
  readonly isBorrowed?: true;
  /** See `Scenario`. */
  readonly savedRows?: readonly string[];
  /** See `foreign-keys.ts`. */
  readonly hasForeignKey?: true;
  /** The table of `../rotation.ts`. */
  readonly ofVariants?: QueryRelation;
}

export const DIGITS = 'digit';
const LARGE = 't1';
const SMALL = 't2';

const CREATE_DIGITS = [
  `CREATE TABLE ${DIGITS} (d INT PRIMARY KEY)`,
  `INSERT INTO ${DIGITS} VALUES (0), (1), (2), (3), (4), (5), (6), (7), (8), (9)`,
];

/** The least that a region of a simulated table gets, and that statements are generated for. */
const ROWS_PER_REGION = 10;

/** The small table has this fraction of the rows. */
export const SMALL_SHARE = 4;

/** Indexed columns whose values occur at most a few times, so that a join on them stays small. */
export const JOIN_KEYS = { integer: ['id', 'k'], string: ['label'] } as const;

/** The value is an expression of the row number `i`. */
export type ColumnFormula = readonly [
  name: string,
  kind: ValueKind,
  type: string,
  valueOfRow: string,
];

/**
 * Floating-point values are multiples of 1/4, so their sums are exact in any order. No two
 * different strings are equal in their collation, so a group has only one representative.
 */
function definitions(choices: Choices, rows: number): ColumnFormula[] {
  const sometimesNull = (value: string): string =>
    `IF(i % ${choices.pick([3, 7, 13])}, ${value}, NULL)`;
  return [
    ['k', 'integer', 'INT', `i * 7919 % ${Math.floor(rows / choices.between(2, 3)) + 1}`],
    ['skew', 'integer', 'BIGINT', sometimesNull('IF(i % 2, i % 5, i)')],
    ['n', 'small', 'TINYINT', sometimesNull('i * 31 % 97')],
    ['amount', 'fraction', 'DECIMAL(20,2)', sometimesNull('i * 37 % 9973 / 100')],
    ['ratio', 'fraction', choices.pick(['DOUBLE', 'FLOAT']), sometimesNull('i * 13 % 8191 / 4')],
    ['label', 'string', 'VARCHAR(40)', sometimesNull('MD5(i DIV 2)')],
    ['code', 'string', 'CHAR(8) COLLATE utf8mb4_general_ci', 'LEFT(MD5(i), i % 6)'],
    ['note', 'wide', 'TEXT', 'REPEAT(MD5(i), IF(i % 499, 1 + i % 6, 200))'],
    ['raw', 'other', 'VARBINARY(16)', sometimesNull('LEFT(MD5(-i), 9)')],
    ['seen', 'time', 'DATETIME(3)', sometimesNull("'2024-01-01' + INTERVAL i * 7 % 15013 MINUTE")],
    ['due', 'time', 'DATE', "'2000-01-01' + INTERVAL i % 7001 DAY"],
    ['took', 'time', 'TIME', sometimesNull('SEC_TO_TIME(i % 12007)')],
    ['doc', 'json', 'JSON', sometimesNull("JSON_OBJECT('v', i % 9001)")],
    ['grade', 'other', "ENUM('a','b','c')", sometimesNull('1 + i % 3')],
  ];
}

/** Two tables with NULLs, skew and wide values, in a few lines of SQL. */
export function generateTables(choices: Choices, rows: number, isSplit = false): Tables {
  const defined = definitions(choices, rows);
  const create = (table: string, count: number): string[] => [
    ...createTable(choices, table, defined, numbers(count)),
    ...(isSplit ? [split(choices, table, count)] : []),
  ];
  const setup = [
    ...CREATE_DIGITS,
    ...create(LARGE, rows),
    ...create(SMALL, Math.ceil(rows / SMALL_SHARE)),
  ];
  return { setup, large: relationOf(LARGE, defined), small: relationOf(SMALL, defined), rows };
}

const OF_VARIANTS = { table: 't5', rows: 3000 };

/** Adds a table that is quick to read, and whose layout allows every join algorithm. */
export function withVariantTable(choices: Choices, tables: Tables): Tables {
  const { table, rows } = OF_VARIANTS;
  const defined = definitions(choices, rows);
  const create =
    `CREATE TABLE ${table} (id INT PRIMARY KEY CLUSTERED, ${columnsOf(defined)}, ` +
    'KEY k (k, n), KEY skew (skew), KEY label (label(3)))';
  const setup = [...tables.setup, create, ...fill(table, defined, numbers(rows))];
  return { ...tables, setup, ofVariants: relationOf(table, defined) };
}

/** Together 64 MB, which is twice what the contract allows a statement not to track. */
const WIDE = { rows: 2000, note: 'REPEAT(MD5(i), 1000)' };

/** A large table of few but wide rows, and the usual small one. */
export function generateWideTables(choices: Choices): Tables {
  const { rows, note } = WIDE;
  const defined = definitions(choices, rows);
  const widened = defined.map(
    ([name, kind, type, value]): ColumnFormula => [
      name,
      kind,
      type,
      kind === 'wide' ? note : value,
    ],
  );
  const setup = [
    ...CREATE_DIGITS,
    ...createTable(choices, LARGE, widened, numbers(rows)),
    ...createTable(choices, SMALL, defined, numbers(rows / SMALL_SHARE)),
  ];
  const large = { ...relationOf(LARGE, defined), hasWideRows: true } as const;
  return { setup, large, small: relationOf(SMALL, defined), rows };
}

/** The first rows of the large table, in the form that `withLargeRows` changes. */
export function sliceOf({ large, rows }: Tables): QueryRelation {
  return { ...large, sql: `(SELECT * FROM ${LARGE} WHERE id <= ${rows})` };
}

const SLICE = new RegExp(`(?<=FROM ${LARGE} WHERE id <= )\\d+`, 'g');

/** A statement on a slice, with another number of rows in it. */
export function withLargeRows(sql: string, rows: number): string {
  return sql.replaceAll(SLICE, String(rows));
}

/**
 * Existing rows in the place of the large table, and a copy of some as the small one.
 *
 * @param source an item of a FROM clause whose rows never change, numbered from 0 in `i`
 */
export function tablesOver(
  choices: Choices,
  source: string,
  rows: number,
  defined: readonly ColumnFormula[],
): Tables {
  const count = Math.ceil(rows / SMALL_SHARE);
  const setup = [
    ...CREATE_DIGITS,
    ...createTable(choices, SMALL, defined, `${source} WHERE i < ${count}`),
    ...(count > ROWS_PER_REGION ? [split(choices, SMALL, count)] : []),
  ];
  const values = defined.map(([name, , , value]) => `${value} ${name}`).join(', ');
  const large = relationOf(`(SELECT i id, ${values} FROM ${source})`, defined);
  return {
    setup,
    large,
    small: relationOf(SMALL, defined),
    rows: Math.max(rows, ROWS_PER_REGION),
    isBorrowed: true,
  };
}

function relationOf(sql: string, defined: readonly ColumnFormula[]): QueryRelation {
  return { sql, columns: defined.map(([name, kind]) => ({ name, kind })) };
}

function createTable(
  choices: Choices,
  table: string,
  defined: readonly ColumnFormula[],
  from: string,
): string[] {
  return [
    `CREATE TABLE ${table} (id INT PRIMARY KEY ${choices.pick(['CLUSTERED', 'NONCLUSTERED'])}, ` +
      `${columnsOf(defined)}, ` +
      `KEY k (k), KEY skew (skew), KEY label (label))${choices.oneIn(4) ? ' PARTITION BY HASH (id) PARTITIONS 4' : ''}`,
    ...fill(table, defined, from),
  ];
}

function columnsOf(defined: readonly ColumnFormula[]): string {
  return defined.map(([name, , type]) => `${name} ${type}`).join(', ');
}

function fill(table: string, defined: readonly ColumnFormula[], from: string): string[] {
  return [
    `INSERT INTO ${table} SELECT i, ${defined.map(([, , , value]) => value).join(', ')} FROM ${from}`,
    `ANALYZE TABLE ${table}`,
  ];
}

/** Each region is a chunk of its own, so that even a small table has input still to come. */
function split(choices: Choices, table: string, rows: number): string {
  const regions = choices.between(2, Math.min(12, Math.ceil(rows / ROWS_PER_REGION)));
  const points = Array.from({ length: regions - 1 }, (_, at) =>
    Math.floor(((at + 1) * rows) / regions),
  );
  return `SPLIT TABLE ${table} BY (${points.join('), (')})`;
}

/** The integers from 0 below `count`, as the column `i`. */
function numbers(count: number): string {
  const places = [...String(count - 1)].map((_, at) => at);
  const sum = places.map((at) => `1${'0'.repeat(at)} * d${at}.d`).join(' + ');
  return `(SELECT ${sum} AS i FROM ${places.map((at) => `${DIGITS} d${at}`).join(', ')}) s WHERE i < ${count}`;
}
