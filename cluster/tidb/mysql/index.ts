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
 *
 * ## Smaller differences from MySQL
 *
 * - Only matching rows are locked, instead of all rows that are scanned.
 * - The locks of a killed TiDB node, and of a commit whose outcome is unknown, last for another 20
 *   s.
 * - `READ UNCOMMITTED` reads only committed rows, and there is no replication lag.
 * - `LOCK TABLES` locks nothing. Views and FULLTEXT keys can be created and dropped, but using them
 *   is error 1235, as are `LATERAL`, `JSON_TABLE`, `JSON_VALUE`, triggers and spatial types.
 * - `GET_LOCK` waits at least 1 s, and a cycle of such waits ends in a timeout instead of a
 *   deadlock error.
 * - The members of a JSON object are sorted by name, and JSON `false` or `null` is true in WHERE.
 * - Narrowing a primary key, or changing between TEXT and BLOB, is error 8200. `DEFAULT` as the
 *   value of an AUTO_RANDOM column is error 1364.
 */
export { clientError } from './client-error.ts';
export { type LockMode, RowLockTable } from './lock-table.ts';
export { MysqlTransaction } from './mysql-transaction.ts';
