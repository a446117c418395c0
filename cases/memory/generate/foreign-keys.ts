/** Writes that check a foreign key, or that cascade along it. */
import type { Scenario } from '../../../checker/contract/scenario.ts';
import type { Choices } from '../../shared/choices.ts';
import type { Generator } from './query.ts';
import { SMALL_SHARE, type Tables } from './tables.ts';

const PARENT = 't3';
export const CHILD = 't4';

/** Adds a copy of the small table's rows, and a parent for every few of them. */
export function withForeignKey(choices: Choices, tables: Tables): Tables {
  const { small, setup } = tables;
  const action = (): string => choices.pick(['CASCADE', 'CASCADE', 'SET NULL']);
  return {
    ...tables,
    hasForeignKey: true,
    setup: [
      ...setup,
      `CREATE TABLE ${PARENT} (id INT PRIMARY KEY, note TEXT)`,
      `INSERT INTO ${PARENT} SELECT id, note FROM ${small.sql} WHERE id < ${parentsIn(tables)}`,
      `CREATE TABLE ${CHILD} (id INT PRIMARY KEY, parent INT, note TEXT, FOREIGN KEY (parent) ` +
        `REFERENCES ${PARENT} (id) ON DELETE ${action()} ON UPDATE ${action()})`,
      `INSERT INTO ${CHILD} SELECT id, id % ${parentsIn(tables)}, note FROM ${small.sql}`,
    ],
  };
}

/** TiDB cascades an update with one statement for each parent. */
function parentsIn({ rows }: Tables): number {
  return Math.ceil(rows / SMALL_SHARE / 30);
}

export function generateForeignKeyWrite({
  choices,
  tables,
}: Generator): Pick<Scenario, 'sql' | 'past' | 'contents'> {
  const { rows } = tables;
  const parents = parentsIn(tables);
  const some = choices.between(1, parents);
  const sql = choices.pick([
    `DELETE FROM ${PARENT} WHERE id < ${some}`,
    `UPDATE ${PARENT} SET id = id + ${rows} WHERE id < ${some}`,
    `REPLACE INTO ${PARENT} SELECT id, 'f' FROM ${tables.small.sql} WHERE id < ${some}`,
    `UPDATE ${CHILD} SET parent = (parent + 1) % ${parents} WHERE parent < ${some}`,
    `INSERT INTO ${CHILD} SELECT id + ${rows}, parent, note FROM ${CHILD} WHERE parent < ${some}`,
    // Half of these rows have no parent.
    `INSERT IGNORE INTO ${CHILD} SELECT id + ${rows}, parent * 2, note FROM ${CHILD} WHERE id < 500`,
  ]);
  const sum = (columns: string, table: string): string =>
    `(SELECT SUM(CRC32(CONCAT_WS(',', ${columns}))) FROM ${table})`;
  return {
    sql,
    past: [`BEGIN ${choices.oneIn(4) ? 'OPTIMISTIC' : 'PESSIMISTIC'}`],
    contents: `SELECT ${sum('id, note', PARENT)}, ${sum('id, parent, note', CHILD)}`,
  };
}
