/**
 * # MySQL's behaviour
 *
 * With `database: 'mysql'` the cluster behaves towards its clients as one MySQL 8 server with
 * InnoDB. Stores, PD and the commit protocol do not change, so all their checks apply.
 *
 * - `lock-table.ts` keeps InnoDB's shared and exclusive row locks, in one table for all nodes.
 * - `mysql-transaction.ts` extends TiDB's transaction: it takes those locks, and takes its snapshot
 *   later than TiDB does.
 * - `client-error.ts` translates TiDB's errors into those that a MySQL client would see.
 *
 * The SQL that only MySQL has is implemented next to TiDB's SQL: `schema/mysql-elements.ts` (CHECK,
 * FULLTEXT), `schema/views.ts`, `planner/row-alias.ts`, and the refusals in
 * `sql/not-simulated-mysql.ts`.
 *
 * A statement first locks a row in that lock table. If the lock is exclusive, the statement then
 * also takes a pessimistic lock in the store. Only one kind of gap lock is simulated: the shared
 * lock on a unique key that a lookup does not find. Source: the MySQL 8.4 manual, "InnoDB Locking
 * and Transaction Model", and the behaviour of that server.
 */
export { clientError } from './client-error.ts';
export { type LockMode, RowLockTable } from './lock-table.ts';
export { MysqlTransaction } from './mysql-transaction.ts';
