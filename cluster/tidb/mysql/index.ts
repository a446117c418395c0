/**
 * # MySQL's behaviour
 *
 * With `database: 'mysql'` the cluster behaves towards its clients as one MySQL 8 server with
 * InnoDB. Stores, PD and the commit protocol do not change, so all their checks apply.
 *
 * - `lock-table.ts`: InnoDB's shared and exclusive row locks, in one table for all nodes.
 * - `mysql-transaction.ts`: what a transaction adds to TiDB's: those locks, and a later snapshot.
 * - `client-error.ts`: what a client sees instead of TiDB's errors.
 *
 * Its SQL is beside TiDB's: `schema/mysql-elements.ts` (CHECK, FULLTEXT), `schema/views.ts`,
 * `planner/row-alias.ts`, and the refusals in `sql/not-simulated-mysql.ts`.
 *
 * A statement takes a row's lock in the table first, and an exclusive one then also in the store.
 * Of gap locks there is only the shared lock on a unique key that a lookup finds absent. Source:
 * the MySQL 8.4 manual, "InnoDB Locking and Transaction Model", and the behaviour of that server.
 */
export { clientError } from './client-error.ts';
export { type LockMode, RowLockTable } from './lock-table.ts';
export { MysqlTransaction } from './mysql-transaction.ts';
