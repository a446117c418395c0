/** The bank in plain SQL, for the drivers. They have no migrator, so it applies SQL files. */
import type { Bank, Statement } from './bank.ts';
import { statementsIn } from './sql-files.ts';

export type Query = (sql: string, values?: (string | number | Date)[]) => Promise<unknown>;

export interface Driver {
  readonly query: Query;
  connect(): Promise<{ readonly query: Query; release(): unknown }>;
  /** The value of a JSON column, which only some drivers parse. */
  json(cell: unknown): unknown;
}

const STATEMENT = `
  SELECT profile, (
    SELECT COALESCE(JSON_ARRAYAGG(JSON_OBJECT('id', id, 'details', details)), JSON_ARRAY())
    FROM transfers WHERE account_id = accounts.id) AS transfers
  FROM accounts WHERE id = ? AND profile->>'$.tier' = ?`;

export function plainBank({ query, connect, json }: Driver): Bank {
  return {
    async migrate() {
      for (const statement of statementsIn('plain')) await query(statement);
    },
    open: (id, profile) =>
      query('INSERT INTO accounts (id, profile) VALUES (?, ?)', [id, JSON.stringify(profile)]),
    async transfer(id, from, to) {
      const connection = await connect();
      try {
        await connection.query('BEGIN');
        await connection.query('UPDATE accounts SET balance = balance - 1 WHERE id = ?', [from]);
        await connection.query('UPDATE accounts SET balance = balance + 1 WHERE id = ?', [to]);
        const row = [id, from, JSON.stringify({ to }), new Date()];
        await connection.query("INSERT INTO transfers VALUES (?, ?, 'rent', ?, ?)", row);
        await connection.query('COMMIT');
      } catch (error) {
        await connection.query('ROLLBACK').catch(() => {});
        throw error;
      } finally {
        await connection.release();
      }
    },
    async statement(id, tier) {
      const [row] = (await query(STATEMENT, [id, tier])) as Statement[];
      return row && ({ profile: json(row.profile), transfers: json(row.transfers) } as Statement);
    },
  };
}
