/**
 * # A TiDB node
 *
 * Code outside a TiDB node imports this file, or `language.ts` if it needs no running node. This
 * file exports the function that starts a node (`bootTidb`), the catalog that all nodes share
 * (`SchemaStore`), the observer of their memory events (`MemoryObserver`), and key-value
 * transactions for the cluster's own use (`TxnStorage`). A node runs in a simulated process, which
 * provides its clock. The node communicates with the stores and PD only through messages.
 *
 * ## Lifecycle of a statement
 *
 * 1. `Server.onCall` (`server.ts`): The SQL text arrives, and the server starts a task to execute
 *    it.
 * 2. `SqlSession.execute`, `executeText` (`session/session.ts`): The session looks the text up in
 *    the statement cache. Two statements have the same *shape* if they differ only in their
 *    literals. A statement of a known shape is not parsed again; a scanner only extracts its
 *    literals (`sql/statement-cache.ts`).
 * 3. `SqlSession.executeTracked`: The session spends the node's simulated CPU time for parsing and
 *    planning, and starts to track the statement's memory (`memory/`).
 * 4. `SqlSession.runPlannable` runs a statement that has a plan, and `runUnplanned` (`statement/`)
 *    runs any other statement.
 * 5. `TidbNode.plan` (`node.ts`) → `planStatement` (`planner/`): The planner builds the operator
 *    tree, which is cached with the syntax tree.
 * 6. `SessionTransaction.run` (`session/session-transaction.ts`): The statement joins the open
 *    transaction, or runs in autocommit mode.
 * 7. `StatementRunner.run` (`statement/run-statement.ts`): A locking statement gets a fresh
 *    for_update_ts, and is retried with a newer one after a write conflict.
 * 8. `Plan.open`, `Executor.next` (`executor/`): Rows are pulled through the operators. A read that
 *    the transaction's write buffer cannot serve goes to the stores (`copr/`, `txn/`). Writes stay
 *    in that buffer until `Txn.commit`.
 *
 * ## Planner and executor
 *
 * The planner starts with the tables of a query, and adds the operators of each clause on top. At
 * each step it holds a plan, which is the operators so far, and a scope, which maps names to the
 * output columns of that plan. Each expression is compiled against the scope into a function of a
 * chunk (a batch of rows) and a row number, so no name is looked up at run time. The operator that
 * reads a table is built last (`planner/reading/table-leaf.ts`), once the planner knows which
 * filters, aggregations, sort orders and limits can be pushed down to the stores.
 *
 * A `Plan` is immutable and shared by all statements of one shape, so it contains no literal
 * values. `Plan.open` returns an `Executor`, which lives as long as the statement and returns one
 * chunk of typed columns per call. `StatementContext` (`executor/context.ts`) holds what the
 * operators share: literals, snapshot, warnings and memory trackers. When a memory quota is
 * exceeded, the operator that has just allocated memory waits for a spill to disk, or fails with an
 * error.
 *
 * | folder | contents |
 * |---|---|
 * | `session/`, `settings/` | connections and their transactions; variables and configuration |
 * | `sql/`, `planner/` | parser, syntax tree and digests; the operator tree of a statement |
 * | `executor/` | operators and expressions; start at `executor/plan.ts` |
 * | `statement/`, `ddl/`, `show/` | statement execution, including statements without a plan |
 * | `schema/`, `information-schema/` | the catalog and the system tables |
 * | `copr/`, `txn/` | coprocessor client; two-phase commit, locks, region cache |
 * | `memory/` | quotas, trackers and OOM actions |
 *
 * Sessions, transactions and caches are lost when the node's process dies. All nodes share one
 * schema and one set of global variables, so a change takes effect on every node at once. Real TiDB
 * keeps them in etcd and in system tables, and its nodes catch up within a lease.
 * `cluster/shared/profiles.ts` lists the differences between TiDB's versions. Privileges and
 * histograms are not simulated.
 */

export { bootTidb, ClusterFiles, type TidbShared, tidbShared } from './boot.ts';
export { defineProbeTable } from './ddl/probe-table.ts';
export {
  MEMORY_USAGE,
  MEMORY_USAGE_OPS_HISTORY,
  type MemoryTable,
} from './information-schema/memory-usage.ts';
export { deadlockError, lockTimeoutError } from './lock-errors.ts';
export type { ActionName, MemoryAction, SpillingOperator } from './memory/actions/action.ts';
export { LogOnExceed, PanicOnExceed } from './memory/actions/last-action.ts';
export { AllocationProbe, type ForcedEvent } from './memory/allocation-probe.ts';
export type * from './memory/audit/audit-points.ts';
export type * from './memory/audit/audited-state.ts';
export * from './memory/audit/holders.ts';
export type * from './memory/audit/statement-watch.ts';
export type { NodeMemory, NodeWatcher, RecordSink } from './memory/index.ts';
export type * from './memory/observer.ts';
export { quotaError } from './memory/panic.ts';
export type { Tracker } from './memory/tracker.ts';
export {
  type ColumnInfo,
  columnNamed,
  type IndexInfo,
  type SchemaStore,
  type TableInfo,
  visibleColumns,
} from './schema/catalog.ts';
export { handleOfEntry, indexKey, rowOf } from './schema/catalog-keys.ts';
export { integerRange, storageKind } from './schema/catalog-type.ts';
export type { ClientReply, ClientRequest } from './server.ts';
export { type Configuration, configuredVariables } from './settings/configuration.ts';
export { conjuncts, nodesIn } from './sql/ast/walk.ts';
export type { Expression, Statement } from './sql/index.ts';
export { parse } from './sql/parser/parser.ts';
export type * from './statement/observer.ts';
export type { FailedStatement } from './statement/observer.ts';
export type { ScanSpec } from './transaction.ts';
export { BUDGET_MS, GcWorker, TxnClient, TxnStorage } from './txn/index.ts';
export type * from './txn/observer.ts';
