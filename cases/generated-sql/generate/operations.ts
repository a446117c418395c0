/** Generates the operations of one round: its tables, then transactions and queries on them. */
import {
  SQL_OPERATOR_NAMES,
  type SqlOperator,
} from '../../../checker/generated-sql/combinations.ts';
import type { Choices } from '../../shared/choices.ts';
import { picksAmongEquals } from '../model/select.ts';
import { type Contents, contentsOf, type ModelDatabase, type Table } from '../model/tables.ts';
import type { Features } from '../server.ts';
import type { SqlOperation, Step, WriteStep } from '../step.ts';
import { libraryQuery } from './library.ts';
import { OPENING_TURNS, type PathGenerator } from './paths/operations.ts';
import { PATH_TABLE } from './paths/table.ts';
import { probeSteps } from './probes/probes.ts';
import { largeQuery, randomQuery } from './queries.ts';
import { NARROW, PROBED_TABLE, randomIndex, randomTables } from './schema.ts';
import { StatementState } from './scope.ts';
import { randomSplit } from './splits.ts';
import { randomVariants } from './variants.ts';
import { inSafeOrder } from './workarounds.ts';
import { initialRows, probedRows, randomWrite, transientRow } from './writes.ts';

/** In one round of three, the first table is large enough for operators to spill. */
const LARGE_ROWS = { least: 120, most: 600 };
const MAX_INDEXES = 6;

export class OperationGenerator {
  readonly tables: readonly Table[];
  private readonly largeRows: number;
  private readonly spread: number;
  /** The operators that this round has yet to probe. */
  private unprobed: SqlOperator[] = [];

  constructor(
    private readonly choices: Choices,
    private readonly features: Features,
    private readonly maxTxnLength: number,
    readonly paths?: PathGenerator,
  ) {
    this.tables = randomTables(choices, features.collations);
    this.largeRows = choices.oneIn(3) ? choices.between(LARGE_ROWS.least, LARGE_ROWS.most) : 0;
    this.spread = this.largeRows > 0 ? choices.pick([NARROW, 60, this.largeRows]) : NARROW;
  }

  /** Creates and fills the tables. */
  first(): SqlOperation {
    const { choices, spread } = this;
    const steps = this.tables.flatMap((table, at): Step[] => {
      const count = (at === 0 && this.largeRows) || choices.between(1, 24);
      return [
        { kind: 'write', write: { kind: 'create', table } },
        {
          kind: 'write',
          write:
            at === PROBED_TABLE
              ? probedRows(choices, table, spread)
              : initialRows(choices, table, count, spread),
        },
        ...(this.isForTidb && choices.oneIn(2) ? [randomSplit(choices, table, spread)] : []),
      ];
    });
    return { f: 'create', steps: [...steps, ...(this.paths?.first() ?? [])] };
  }

  next(database: ModelDatabase): SqlOperation {
    const { paths } = this;
    if (paths && database.has(PATH_TABLE)) {
      const isDue = paths.turns < OPENING_TURNS || database.size === 1;
      if (isDue || this.choices.oneIn(4)) return paths.next(database);
    }
    return this.choices.weighted<SqlOperation>([
      [12, () => ({ f: 'query', steps: [this.query(database, false)] })],
      [this.largeRows > 0 ? 4 : 0, () => ({ f: 'query', steps: [this.largeQuery(database)] })],
      [5, () => ({ f: 'library', steps: [this.libraryQuery(database)] })],
      [2, () => this.probe(database)],
      [3, () => ({ f: 'write', steps: [this.write(database)] })],
      [5, () => ({ f: 'txn', steps: this.transaction(database) })],
      [1, () => ({ f: 'alter', steps: [this.alteration(database)] })],
    ]);
  }

  /** Probes the operators in random order. */
  probe(database: ModelDatabase): SqlOperation {
    if (database.size === 1) return this.next(database);
    const { length } = SQL_OPERATOR_NAMES;
    if (this.unprobed.length === 0)
      this.unprobed = this.choices.some(SQL_OPERATOR_NAMES, length, length);
    const contents = contentsOf(database, (this.tables[PROBED_TABLE] as Table).name);
    const operator = this.unprobed.pop() as SqlOperator;
    return { f: 'probe', steps: probeSteps(operator, contents, () => this.statement(database)) };
  }

  private transaction(database: ModelDatabase): Step[] {
    const { choices, features } = this;
    const write = (): Step[] => [this.write(database)];
    const limited = (): Step[] => [{ ...this.write(database), quota: choices.quota() }];
    const undone = (): Step[] => [
      { kind: 'savepoint' },
      ...choices.list(1, 2, write).flat(),
      { kind: 'rollback-to' },
    ];
    const transient = (): Step[] =>
      transientRow(this.writeStatement([]), this.anyTable(database).table).map((each) => ({
        kind: 'write',
        write: each,
      }));
    const steps = choices.list(1, this.maxTxnLength, (at) =>
      choices.weighted([
        [5, write],
        [2, transient],
        [this.isForTidb ? 2 : 0, limited],
        [at === 0 ? 0 : 4, () => [this.query(database, true)]],
        [features.savepoints ? 1 : 0, undone],
      ]),
    );
    const end = choices.oneIn(5) ? 'rollback' : 'commit';
    return [{ kind: 'begin' }, ...steps.flat(), { kind: end }];
  }

  private write(database: ModelDatabase): WriteStep {
    const target = this.anyTable(database);
    const others = tablesOf(database).filter((table) => table !== target.table);
    return { kind: 'write', write: randomWrite(this.writeStatement(others), target) };
  }

  private alteration(database: ModelDatabase): Step {
    const { table } = this.anyTable(database);
    const { length } = table.indexes;
    if (this.isForTidb && this.choices.oneIn(3))
      return randomSplit(this.choices, table, this.spread);
    if (length >= MAX_INDEXES || this.choices.oneIn(2)) {
      return { kind: 'write', write: { kind: 'analyze', table } };
    }
    const index = randomIndex(this.choices, table.columns, `added${length}`);
    return { kind: 'write', write: { kind: 'add-index', table, index } };
  }

  private query(database: ModelDatabase, inTransaction: boolean): Step {
    const statement = this.statement(database);
    const random = randomQuery(statement);
    const query = inTransaction && this.features.hasAllPaths ? inSafeOrder(random) : random;
    const canLock = !picksAmongEquals(query) && query.from.every(({ relation }) => relation.table);
    const select = { ...query, forUpdate: inTransaction && canLock && this.choices.oneIn(2) };
    return { kind: 'query', select, isModelled: true, variants: randomVariants(statement, select) };
  }

  private largeQuery(database: ModelDatabase): Step {
    const statement = this.statement(database);
    const select = largeQuery(statement, statement.tables[0] as Table);
    const variants = randomVariants(statement, select).filter(
      ({ check }) => check !== 'partitions',
    );
    return { kind: 'query', select, isModelled: false, isLarge: true, variants };
  }

  private libraryQuery(database: ModelDatabase): Step {
    const statement = this.statement(database);
    const select = libraryQuery(statement);
    const variants = randomVariants(statement, select).filter(({ check }) => check !== 'quota');
    return { kind: 'query', select, isModelled: false, variants };
  }

  private statement(database: ModelDatabase): StatementState {
    const { choices, spread, features } = this;
    // MariaDB assumes that a comparison of rows is never NULL.
    return new StatementState(
      choices,
      tablesOf(database),
      spread,
      features.dialect,
      this.isForTidb,
    );
  }

  /** MySQL refuses a subquery on the table that is being changed, so it reads only the others. */
  private writeStatement(others: readonly Table[]): StatementState {
    return new StatementState(this.choices, others, this.spread, this.features.dialect);
  }

  private get isForTidb(): boolean {
    return this.features.dialect === 'tidb';
  }

  private anyTable(database: ModelDatabase): Contents {
    return contentsOf(database, this.choices.pick(this.tables).name);
  }
}

/** Without the table of the access paths, which stays independent of the others. */
function tablesOf(database: ModelDatabase): Table[] {
  return [...database.values()].flatMap(({ table }) => (table.name === PATH_TABLE ? [] : table));
}
