/** What a statement of a script is, as far as its first words and its functions tell. */

/**
 * Reads and writes run under pressure, and the others once. A `session` statement changes only its
 * session. A `diagnostic` one only describes earlier statements, so it is not sent.
 */
export type StatementKind =
  | 'read'
  | 'write'
  | 'schema'
  | 'session'
  | 'transaction'
  | 'diagnostic'
  | 'unsupported';

/** These reach beyond the script's databases, replace the quota, or wait. */
const UNSUPPORTED = new RegExp(
  [
    String.raw`\b(?:outfile|dumpfile|load_file|sleep|benchmark|get_lock|max_execution_time)\b`,
    'mem_quota|memory_quota|oom_action|tidb_snapshot|tidb_read_staleness',
    String.raw`\bmysql\x60?\.|\b(?:database|schema)\s+(?:if\s+exists\s+)?\x60?(?:mysql|sys|test|wavetank)\b`,
    String.raw`^(?:set|prepare)\b.*\b(?:global|instance|password|role|config)\b|^use\s+\x60?(?:mysql|sys)\b`,
  ].join('|'),
  'is',
);

const OBJECT = String.raw`(?:or\s+replace\s+)?(?:(?:global\s+)?temporary\s+|unique\s+|(?:algorithm|definer)\s*=\s*\S+\s+|sql\s+security\s+\w+\s+)*(?:tables?|view|index|database|schema|sequence)\b`;

/** Their rows describe the server, so they differ between two executions. */
const DESCRIBES = /^(?:explain|desc|describe|show|admin\s+(?:check|checksum|show))\b/i;

const KINDS: readonly (readonly [RegExp, StatementKind])[] = [
  [/^(?:insert|replace|update|delete|batch)\b/i, 'write'],
  [/^with\b.*\)\s*(?:update|delete)\b/is, 'write'],
  [/^(?:explain|desc)\s+analyze\b.*\b(?:insert|replace|update|delete)\b/is, 'write'],
  [
    /^(?:show\s+(?:warnings|errors)|(?:explain|desc)\b.*\bfor\s+connection|trace)\b/is,
    'diagnostic',
  ],
  [/^[(\s]*(?:select|with|table|values|do)\b/i, 'read'],
  [DESCRIBES, 'read'],
  [new RegExp(String.raw`^(?:create|alter|drop|rename)\s+${OBJECT}`, 'i'), 'schema'],
  [/^(?:truncate|analyze|split)\b/i, 'schema'],
  [/^(?:set|use|prepare|deallocate|drop\s+prepare)\b/i, 'session'],
  [/^(?:begin|start\s+transaction|commit|rollback|savepoint|release)\b/i, 'transaction'],
];

/** A comment before a statement, but no hint or executable comment. */
const LEADING_COMMENTS = /^(?:\/\*(?![!+]|T!).*?\*\/\s*)+/s;

export function withoutLeadingComments(sql: string): string {
  return sql.replace(LEADING_COMMENTS, '');
}

export function kindOf(sql: string): StatementKind {
  const kind = KINDS.find(([pattern]) => pattern.test(sql))?.[1] ?? 'unsupported';
  return kind !== 'diagnostic' && UNSUPPORTED.test(sql) ? 'unsupported' : kind;
}

export function unfixesTime(sql: string): boolean {
  return /^set\b.*\btimestamp\s*:?=\s*'?(?:default|0+(?:\.0*)?(?![\d.]))/is.test(sql);
}

/** A correct server may return other rows for these, because of its state or the order of rows. */
const NONDETERMINISTIC = new RegExp(
  [
    String.raw`\b(?:rand|random_bytes|uuid\w*|sysdate|found_rows|row_count|last_insert_id|connection_id|\w+val|tidb_\w+)\s*\(`,
    String.raw`\b(?:group_concat|json_\w+agg|any_value|approx_percentile)\s*\(`,
    String.raw`\b(?:row_number|ntile|lag|lead|\w+_value)\s*\(|\bover\b.*\brows\b`,
    String.raw`\b(?:limit|fetch|tablesample|next\s+value|\w+_schema)\b|@@|:=`,
  ].join('|'),
  'is',
);

/** These choose one of several equal values, or add numbers in some order. */
const GROUPS =
  /\b(?:group\s+by|distinct|union|intersect|except|over|(?:min|max|sum|avg|std\w*|var\w*|count)\s*\()/i;
const INEXACT = /_ci\b|\bsql_mode\b|\b(?:float|double|real)\b/i;

/**
 * The part of a statement's result that SQL decides.
 *
 * @param definitions the statements that have made its tables, views and prepared statements
 */
export function determinedPart(sql: string, definitions: string): 'rows' | 'count' | 'nothing' {
  const queries = [
    sql,
    ...(definitions.match(/^(?:prepare|create\b.*\bview)\b.*/gim) ?? []),
  ].join();
  if (DESCRIBES.test(sql) || NONDETERMINISTIC.test(queries)) return 'nothing';
  return GROUPS.test(queries) && INEXACT.test(`${sql} ${definitions}`) ? 'count' : 'rows';
}
