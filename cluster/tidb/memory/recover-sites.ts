import { type Frame, frame } from './stack.ts';

/**
 * A place where a TiDB goroutine recovers from a panic, and its log line. The panic becomes an
 * ordinary error.
 */
export interface RecoverSite {
  readonly message: string;
  /** Source location of the log call. */
  readonly file: string;
  readonly line?: number;
  /** The file since v8.0, if it has moved. */
  readonly laterFile?: string;
  /** The field logged with the stack: the panic value, the error built from it, or the SQL. */
  readonly shows: 'r' | 'error' | 'sql';
  /** Name of the field with the stack. */
  readonly stackField: 'stack' | 'stack trace';
  /** The deferred function that recovers. */
  readonly frame: Frame;
  /** The line in that function that converts the panic to an error. */
  readonly errorLine?: number;
}

export const COP_WORKER: RecoverSite = {
  message: 'copIteratorWork meet panic',
  file: 'coprocessor.go',
  line: 660,
  shows: 'r',
  stackField: 'stack trace',
  frame: frame('store/copr', '(*copIteratorWorker).handleTask.func1', 'coprocessor.go', 662),
  errorLine: 663,
};

export const HASH_AGG_WORKER: RecoverSite = {
  message: 'parallel hash aggregation panicked',
  file: 'aggregate.go',
  laterFile: 'agg_util.go',
  shows: 'error',
  stackField: 'stack',
  frame: frame('executor', 'recoveryHashAgg', 'aggregate.go'),
};

/** Workers that read, sort or write rows for a Sort, since v8.0. */
export const SORT_WORKER: RecoverSite = {
  message: 'executor panicked',
  file: 'sort_util.go',
  shows: 'error',
  stackField: 'stack',
  frame: frame('executor/sortexec', 'processPanicAndLog', 'sort_util.go'),
};

/** The goroutines of HashJoin that fetch, build and probe. */
export const RECOVERABLE_GOROUTINE: RecoverSite = {
  message: 'panic in the recoverable goroutine',
  file: 'misc.go',
  line: 95,
  shows: 'r',
  stackField: 'stack trace',
  frame: frame('util', 'WithRecovery.func1', 'misc.go'),
};

/** The connection's goroutine, while it fetches rows. */
export const RECORD_SET_NEXT: RecoverSite = {
  message: 'execute sql panic',
  file: 'adapter.go',
  shows: 'sql',
  stackField: 'stack',
  frame: frame('executor', '(*recordSet).Next.func1', 'adapter.go'),
};

/** The connection's goroutine, while it runs a statement that returns no rows. */
export const EXEC_STATEMENT: RecoverSite = {
  ...RECORD_SET_NEXT,
  frame: frame('executor', '(*ExecStmt).Exec.func1', 'adapter.go'),
};
