/**
 * # A TiDB node
 *
 * The entry point for code outside a node; code that needs no node imports `language.ts` instead.
 * It exports nodes that serve sessions (`bootTidb`), their shared catalog (`SchemaStore`), their
 * memory events (`MemoryObserver`), and transactions for the cluster's own use (`TxnStorage`). A
 * node needs a simulated process, which provides the clock, and talks to the stores and PD only
 * through messages.
 *
 * ## Lifecycle of a statement
 *
 * 1. `Server.onCall` (`server.ts`): the SQL arrives and a task is started for it.
 * 2. `SqlSession.execute`, `executeText` (`session/session.ts`): the statement cache is consulted.
 *    SQL with a known shape is not parsed again; a scanner extracts its literals
 *    (`sql/statement-cache.ts`).
 * 3. `SqlSession.executeTracked`: parsing and planning cost CPU time on the node, and memory
 *    tracking starts (`memory/`).
 * 4. `SqlSession.runPlannable` for statements with a plan; `runUnplanned` (`statement/`) otherwise.
 * 5. `TidbNode.plan` (`node.ts`) → `planStatement` (`planner/`): builds the operator tree,
 *    which is cached with the syntax tree.
 * 6. `SessionTransaction.run` (`session/session-transaction.ts`): uses the open transaction, or
 *    autocommits.
 * 7. `StatementRunner.run` (`statement/run-statement.ts`): a locking statement gets a fresh
 *    for_update_ts, and is retried with a newer one after a write conflict.
 * 8. `Plan.open`, `Executor.next` (`executor/`): rows are pulled through the operators. Reads that
 *    miss the write buffer go to the stores (`copr/`, `txn/`); writes stay in the buffer until
 *    `Txn.commit`.
 *
 * ## Planner and executor
 *
 * The planner builds a query from the inside out. At each step it holds a plan (the operators so
 * far) and a scope (which names refer to which of their columns). Expressions are compiled against
 * the scope into functions of a chunk and a row, so names cost nothing at run time. A table becomes
 * an operator last (`planner/reading/table-leaf.ts`), once it is known which filters, aggregations,
 * orders and limits can be pushed down to the stores.
 *
 * A `Plan` is immutable and shared by all statements of one shape, so it contains no literal
 * values. `open` returns an `Executor`, which lives as long as the statement and returns one chunk
 * of typed columns per call. `StatementContext` (`executor/context.ts`) holds what the operators
 * share: literals, snapshot, warnings and memory trackers. When a quota is exceeded, the consuming
 * operator waits for a spill or fails with an error.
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
 * Sessions, transactions and caches die with the node's process. The schema and the global
 * variables are shared by all nodes, and changes take effect at once (TiDB keeps them in etcd and
 * system tables, and nodes catch up within a lease). Differences between versions are listed in
 * `cluster/shared/profiles.ts`. Not simulated: privileges, histograms.
 */

export { bootTidb, ClusterFiles, type TidbShared, tidbShared } from './boot.ts';
export { defineProbeTable } from './ddl/probe-table.ts';
export { deadlockError, lockTimeoutError } from './lock-errors.ts';
export type { ActionName, MemoryAction } from './memory/actions/action.ts';
export { LogOnExceed, PanicOnExceed } from './memory/actions/last-action.ts';
export { AllocationProbe, type ForcedEvent } from './memory/allocation-probe.ts';
export type * from './memory/audit/audit-points.ts';
export type * from './memory/audit/audited-state.ts';
export * from './memory/audit/holders.ts';
export type * from './memory/audit/statement-watch.ts';
export type { RecordSink } from './memory/index.ts';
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
