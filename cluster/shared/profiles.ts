/**
 * # Versions of TiDB
 *
 * Every difference between versions that the code depends on is in this table, one row per fact and
 * one column per version, so that "what does v8.5.0 do differently?" has one answer. To add a
 * version, add a column. Sources: TiDB's release notes and source code, and the behaviour of real
 * servers of these versions. The memory that the operators of v8.5.0 track follows v8.5.3.
 *
 * Lists that depend on the version are kept with their subject: system variables
 * (`tidb/settings/catalog/`), columns of INFORMATION_SCHEMA (`since`), keywords of digests, and
 * functions that are not simulated.
 */

/** Versions whose behaviour can be chosen. */
export const PROFILE_NAMES = ['v5.5.0-nightly', 'v6.5.0', 'v8.5.0'] as const;

export type ProfileName = (typeof PROFILE_NAMES)[number];

/** Whose behaviour clients see. MySQL's is built on the latest TiDB version; see `tidb/mysql/`. */
export type Database = 'tidb' | 'mysql';

/** The MySQL version whose behaviour is simulated. */
const MYSQL_VERSION = '8.4.2';

const GENERAL = {
  /** The MySQL version that the server reports. */
  mysqlVersion: ['5.7.25', '5.7.25', '8.0.11'],
  /**
   * `tidb_enable_clustered_index`. With INT_ONLY, a composite or string primary key is a unique
   * index, and a hidden row id holds the rows.
   */
  clusteredIndex: ['INT_ONLY', 'ON', 'ON'],
  /**
   * Pessimistic locks are pipelined through Raft, or kept in the leader's memory (from v6.0, TiKV
   * `pessimistic-txn.in-memory`).
   */
  pessimisticLocks: ['pipelined', 'in-memory', 'in-memory'],
  /**
   * `region-split-size` and `max-merge-region-size`: a region is split into pieces of `splitMib` at
   * 1.5 times that size, and merged when it is smaller than `mergeMib` (both larger from v8.4).
   */
  regions: [
    { splitMib: 96, mergeMib: 20 },
    { splitMib: 96, mergeMib: 20 },
    { splitMib: 256, mergeMib: 54 },
  ],
} as const;

const PLANNER = {
  /** `tidb_cost_model_version` (2 from v6.2). */
  costModel: [1, 2, 2],
  /** The hint INL_MERGE_JOIN has an effect. */
  mergesLookUps: [true, true, false],
  /** A CTE with a single reference is inlined (from v6.2). */
  inlinesCommonTables: [false, true, true],
  /** FOR SHARE in a point get locks the row as FOR UPDATE does, instead of being an error. */
  locksForShare: [true, true, false],
  /** EXPLAIN shows a ShuffleReceiver below a Shuffle. */
  showsReceivers: [false, false, true],
  /** EXPLAIN shows the new name of a column that a projection repeats: `test.t.a->Column#5`. */
  showsRenaming: [false, false, true],
  /** EXPLAIN shows the strings of a range as collation sort keys. */
  showsWeights: [false, false, true],
} as const;

/** The statements, functions and errors of SQL. */
const SQL = {
  /** Foreign keys are enforced; before v6.6 they are stored but have no effect. */
  checksForeignKeys: [false, false, true],
  /** Foreign keys without a name are numbered. */
  numbersForeignKeys: [false, true, true],
  /** SHOW CREATE TABLE marks foreign keys as invalid, because they are not enforced. */
  marksForeignKeys: [false, true, false],
  /** SAVEPOINT is supported. */
  savepoints: [false, true, true],
  /** ALTER TABLE may make several changes at once. */
  altersTogether: [false, true, true],
  /** REGEXP_LIKE and related functions are supported. */
  regexpFunctions: [false, true, true],
  /** JSON paths may contain `last` and ranges such as `[1 to 3]`. */
  jsonPathRanges: [false, true, true],
  /** GET_LOCK and RELEASE_LOCK take real locks (from v6.1) instead of being no-ops. */
  userLocks: [false, true, true],
  /** IS_FREE_LOCK and IS_USED_LOCK are supported. */
  userLockTests: [false, false, true],
  /** The collations of Unicode 9.0 (from v7.4). */
  unicode9: [false, false, true],
  /** An AUTO_INCREMENT column has to be a key. */
  autoIsKey: [true, true, false],
  /** A node discards cached AUTO_INCREMENT ids that it has not used for some time. */
  agesNumbers: [true, false, false],
  /**
   * The last insert id also reflects the value that ON DUPLICATE KEY UPDATE assigns to an
   * AUTO_INCREMENT column.
   */
  tellsUpdatedId: [false, false, true],
  /** ON DUPLICATE KEY UPDATE uses the maximum id when AUTO_INCREMENT is exhausted (from v7.0). */
  takesLargestId: [false, false, true],
  /** A single-row INSERT of NULL into a NOT NULL column is an error even without strict mode. */
  refusesNull: [false, false, true],
  /** The parameter of LIMIT ? must be a number; earlier versions also accept a numeric string. */
  limitIsNumber: [false, false, true],
  /** A number compared with a DATETIME column is converted to DATETIME (from v6.6). */
  numbersAreMoments: [false, false, true],
  /** DECIMAL results of IF, IFNULL and CASE have the scale of their common type (from v7.2). */
  chosenDigitsAgree: [false, false, true],
  /** The hint SET_VAR applies to any session variable, with a warning. */
  hintsSetAll: [false, false, true],
  /** SET_VAR also applies from each SELECT of a set operation, and from that of an INSERT. */
  hintsOfEverySelect: [false, false, true],
  /** A statement digest collapses lists of lists into one list, and omits a trailing semicolon. */
  digestJoinsLists: [false, false, true],
  /** Variables that v6 removed are gone. */
  removedInV6: [false, true, true],
} as const;

/** Small differences in the output that clients see. */
const SHOWN = {
  /** Errors about an unknown or duplicate key qualify its name with the table. */
  keysWithTable: [false, true, true],
  /** Integers have a display width: `int(11)`. */
  integerWidths: [true, true, false],
  /** Errors and warnings use the wording of v8.5. */
  usesV85Messages: [false, false, true],
  /** INSERT warnings about a value name the column, as its errors do. */
  warningsNameColumn: [false, true, true],
  /** The column header of SHOW … LIKE includes the pattern. */
  patternInHead: [false, true, true],
  /** SHOW VARIABLES omits a few hidden variables. */
  hidesVariables: [true, false, false],
  /** SHOW INDEX, SHOW COLLATION, SHOW STATS_META and others have additional columns (from v8.5). */
  newColumns: [false, false, true],
  /** All INFORMATION_SCHEMA tables that Wavetank simulates exist. */
  allSystemTables: [false, true, true],
} as const;

/** Memory control: the quota of a statement and the limit of a server. */
const MEMORY = {
  /** `tidb_mem_quota_query` applies to a statement, or to the whole session (from v6.4). */
  quotaAt: ['statement', 'session', 'session'],
  /**
   * Which of two OOM actions with equal priority runs first above `tidb_mem_quota_query` (the newer
   * one from v6.3).
   */
  equalActions: ['older-first', 'newer-first', 'newer-first'],
  /**
   * Which actions run first: those of the soft limit, 80% of `tidb_mem_quota_query`, or those of
   * the hard limit, the quota itself (from v6.4).
   */
  firstLimit: ['soft', 'hard', 'hard'],
  /** Actions of closed operators are dropped (from v6.4). */
  dropsFinishedActions: [false, true, true],
  /**
   * With `tidb_mem_oom_action` (`oom-action`) set to cancel, the first operator that exceeds the
   * quota panics, or each one does (from v6.3).
   */
  panics: ['once', 'always', 'always'],
  /** Error of a cancelled statement: a short text, or a typed error (from v7.6). */
  quotaError: ['short', 'short', 'typed'],
  /** Folder of TiDB's packages in stack traces (`pkg/` from v7.4). */
  packageRoot: ['', '', 'pkg/'],
  /** Log message for a statement above `tidb_mem_quota_query` (renamed in v6.4). */
  exceedMessage: ['expensive_query', 'memory exceeds quota', 'memory exceeds quota'],
  /** Log field with the connection (`conn` from v7.0). */
  connectionField: ['conn_id', 'conn_id', 'conn'],
  /** A statement above `tidb_expensive_query_time_threshold` is logged once, or every minute. */
  expensiveQueries: ['once', 'once', 'repeated'],
  /** Syntax of `tidb_server_memory_limit` (from v6.4; v8 also reads binary units). */
  serverLimit: ['none', 'v6', 'v8'],
  /** A transaction's write buffer is tracked as memory of its session (from v6.4). */
  chargesMemBuffer: [false, true, true],
} as const;

/** How operators spill, and how many bytes they track for their Go data structures. */
const OPERATORS = {
  /**
   * Parallel aggregations (`tidb_enable_parallel_hashagg_spill`) and sorts can spill to disk (from
   * v8.0).
   */
  hasParallelSpill: [false, false, true],
  /** Factor applied to the tracked size of Go map buckets. */
  mapSlack: [1, 1.5, 1.5],
  /** A partial worker keeps a map for each final worker, not one for all (from v7.2). */
  mapPerFinalWorker: [false, false, true],
  /**
   * A final worker takes over the map of a partial worker (from v8.0) instead of building its own.
   */
  finalTakesOver: [false, false, true],
  /** Parallel workers track each entry's slice of partial results. */
  resultSlice: [false, true, true],
  /** Bytes tracked per group-key slot (undercounted in v5). */
  keyPlace: [12, 24, 24],
  /** Bytes of the allocation header of larger objects with pointers (Go 1.22). */
  objectHeader: [0, 0, 8],
  /** A session reuses the chunks of its earlier statements (`tidb_enable_reuse_chunk`, v6.4). */
  reusesChunks: [false, true, true],
  /** A set of group keys tracks the bytes of the keys, not only its buckets. */
  setCountsKeys: [true, false, false],
  /** Bytes tracked per sort row pointer (0 before v6.0, a TiDB bug). */
  rowPointer: [0, 8, 16],
  /** The table of a hash join is tracked. */
  tracksJoinTable: [false, true, true],
} as const;

/** How coprocessor requests are sent. */
const COPROCESSOR = {
  /** The action of `tidb_enable_rate_limit_action` is registered even when OFF (until v6.0). */
  registersWhenOff: [true, false, false],
  /** First and largest page with `tidb_enable_paging`, in rows. Source: TiDB `util/paging`. */
  pages: [
    { first: 64, largest: 8192 },
    { first: 128, largest: 50_000 },
    { first: 128, largest: 50_000 },
  ],
  /** Responses of an unordered scan are passed through an unbuffered channel (from v6.2). */
  handsOver: [false, true, true],
  /** Maximum concurrent tasks of an ordered scan (from v6.2). */
  orderedConcurrency: [Number.POSITIVE_INFINITY, 2, 2],
  /** Capacity of the response channel of one task in an ordered scan. */
  orderedRoom: [2, 18, 18],
} as const;

type Rows = Readonly<Record<string, readonly [unknown, unknown, unknown]>>;

type Column<R extends Rows> = { readonly [K in keyof R]: R[K][number] };

function column<R extends Rows>(rows: R, at: number): Column<R> {
  const facts = Object.entries(rows).map(([name, values]) => [name, values[at]]);
  return Object.fromEntries(facts) as Column<R>;
}

export interface Profile extends Column<typeof GENERAL> {
  readonly name: ProfileName;
  readonly database: Database;
  readonly planner: Column<typeof PLANNER>;
  readonly sql: Column<typeof SQL>;
  readonly shown: Column<typeof SHOWN>;
  readonly memory: Column<typeof MEMORY>;
  readonly operators: Column<typeof OPERATORS>;
  readonly coprocessor: Column<typeof COPROCESSOR>;
}

function profileOf(name: ProfileName): Profile {
  const at = PROFILE_NAMES.indexOf(name);
  return {
    name,
    database: 'tidb',
    ...column(GENERAL, at),
    planner: column(PLANNER, at),
    sql: column(SQL, at),
    shown: column(SHOWN, at),
    memory: column(MEMORY, at),
    operators: column(OPERATORS, at),
    coprocessor: column(COPROCESSOR, at),
  };
}

/** The table, by version. */
export const PROFILES = Object.fromEntries(
  PROFILE_NAMES.map((name) => [name, profileOf(name)]),
) as Readonly<Record<ProfileName, Profile>>;

export function profileFor(name: ProfileName, database: Database = 'tidb'): Profile {
  return database === 'tidb' ? PROFILES[name] : { ...PROFILES[name], database };
}

/**
 * Version that a node reports: `SELECT VERSION()`, and the greeting of the wire protocol. ORMs
 * choose their SQL by its number, and by the words `TiDB` and `MariaDB`.
 */
export function serverVersion(profile: ProfileName, database: Database = 'tidb'): string {
  if (database === 'mysql') return `${MYSQL_VERSION}-wavetank`;
  return `${PROFILES[profile].mysqlVersion}-TiDB-${profile}`;
}

/** `SELECT tidb_version()`, without the lines about a build. Source: TiDB `util/printer`. */
export function buildInfo(profile: ProfileName): string {
  return `Release Version: ${profile}\nEdition: Community\nStore: tikv`;
}
