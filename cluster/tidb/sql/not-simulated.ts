/**
 * SQL that TiDB supports and Wavetank does not simulate: functions, and clauses that the grammar
 * lacks. `docs/3-reference/sql.md` gives the reasons.
 *
 * ## Rare results that differ from those of TiDB
 *
 * `docs/3-reference/sql.md` has those that applications are likely to meet. The last digits of
 * other rare expressions can differ too.
 *
 * - An invalid use of a feature that is not simulated, such as `JSON_KEYS('{}', 'a')`, or its use
 *   on a version that lacks it. TiDB: the error of that function or version. Here: error 1235 (such
 *   features are not validated).
 * - Listings: the tables in INFORMATION_SCHEMA.TABLES, the warnings after error 1235. TiDB: include
 *   features that are not simulated. Here: omit them; error 1235 is among the warnings (those
 *   features do not exist here).
 * - `tidb_enable_1pc`, `tidb_enable_async_commit`. TiDB: OFF on a server with unistore.
 *   Here: ON (as on a cluster with TiKV).
 * - `MID(string, position)` before v8.5. TiDB: error 1582: the length is required. Here: the rest
 *   of the string, as in v8.5 (it is parsed as SUBSTRING).
 * - Tables about stores and regions, such as `INFORMATION_SCHEMA.TIKV_STORE_STATUS`, on a server
 *   without PD. TiDB: error 1105. Here: error 1235 (they are not simulated).
 * - `ALGORITHM` and `LOCK` in DDL. TiDB: an error for an algorithm that the change cannot use.
 *   Here: ignored (they do not change the result).
 * - The expression of a generated column in SHOW CREATE TABLE. TiDB: printed from its syntax tree.
 *   Here: the same expression, sometimes with other spacing or spelling (it is printed from its
 *   tokens).
 * - A BIT in `AVG` or in a user variable, SUM of JSON dates. TiDB: other digits or conversions.
 *   Here: as for the number, the bytes or the text (applications do not depend on them).
 * - JSON on v5.5 and v6.5. TiDB: other error codes for some invalid arguments; v5.5 has no JSON
 *   types for times and bytes. Here: as in v8.5 (applications are tested on v8.5).
 * - `@@version_comment`. TiDB: TiDB's edition. Here: says that this is a simulation (it should not
 *   be mistaken for a real server).
 * - `CREATE_TIME` of tables. TiDB: the time. Here: NULL (it is not recorded).
 * - `@sum := @sum + price`, where `@sum` was an integer. TiDB: error 1105, a panic. Here: the sum
 *   (a TiDB quirk that is not reproduced).
 * - `SELECT COUNT(*), (SELECT COUNT(*) FROM u WHERE u.a > t.a) FROM t` with `t` empty. TiDB: NULL
 *   in the second column. Here: 0 (TiDB rewrites the subquery as a join).
 * - Strings in a recursive CTE whose seed part computes them. TiDB: truncated to the function's
 *   inferred result length. Here: not truncated (string functions do not infer a result length).
 * - `STR_TO_DATE`, and `+ INTERVAL` on a string. TiDB: a DATE or DATETIME column, depending on the
 *   format. Here: a string column with the same text (one plan serves all formats).
 * - SUM and AVG of a quotient over a window, or of one computed in a derived table. TiDB: uses nine
 *   or more digits of each quotient. Here: uses the displayed digits, four more than the dividend
 *   has (a quotient is stored as it is displayed).
 * - COALESCE of a DATE and a DATETIME; before v8.5 also IF and CASE. TiDB: a DATE result is shown
 *   as a DATE. Here: it is shown as a DATETIME at midnight (a column has one type).
 * - A point UPDATE that assigns a negative number to an unsigned column, outside strict mode. TiDB:
 *   the unsigned number with the same bits, as far as it fits. Here: 0 (consistent with other
 *   writes).
 * - `SELECT _utf8mb4'a' = 'A'` with a case-insensitive connection collation. TiDB: compares code
 *   points. Here: ignores case (the character set introducer is dropped).
 * - The last digit of `EXP`, `LN`, `LOG` and `POW`. TiDB: from the processor's instructions. Here:
 *   from a portable algorithm (replays must be identical on every JavaScript engine).
 * - A stored generated column whose input is set to `DEFAULT` or by `ON UPDATE CURRENT_TIMESTAMP`.
 *   TiDB: may keep a stale value, or fail. Here: recomputed, as in MySQL (the result contradicts
 *   the column's definition).
 * - Virtual generated columns. TiDB: computed when they are read. Here: computed when the row is
 *   written, like stored ones (this matters only if the expression depends on the session, as on
 *   its time zone).
 * - `AS OF TIMESTAMP` before the table was created. TiDB: error 1146. Here: no rows (all nodes
 *   share one schema object).
 * - An optimistic transaction writes a duplicate unique value, and reads it by that index before
 *   COMMIT fails. TiDB: both rows. Here: the new row (a unique index holds one entry per value).
 * - A quotient converted to a string, such as `CONCAT(1 / 3)`. TiDB: up to nine more digits,
 *   truncated: `0.3333333`. Here: the displayed digits: `0.3333` (DECIMAL is not stored in MySQL's
 *   nine-digit groups; ROUND gives the same result in both).
 * - `USE_INDEX_MERGE` over its quota on v6.5.0. TiDB: crashes. Here: cancels the statement (quota
 *   tests need the server).
 * - `ALTER TABLE … DROP PRIMARY KEY, ADD PRIMARY KEY`. TiDB: refuses it. Here: replaces the key
 *   (migrations need that).
 * - A connection that names no database. TiDB: has none until USE. Here: starts in `test`.
 * - `SHARD_ROW_ID_BITS` and `PRE_SPLIT_REGIONS`. TiDB: scatters row ids over regions. Here:
 *   ignored.
 * - `ROW_COUNT()` after an UPDATE that changed nothing, for clients that request found rows. TiDB:
 *   counts the rows found. Here: counts the rows changed.
 * - Under `serve`, a lock wait whose timeout is no longer than `--hurry`. TiDB: times out after
 *   that time. Here: times out immediately.
 * - The reused chunks of a Selection or a Projection. TiDB: tracks their memory. Here: tracks only
 *   those of a Projection below an aggregation.
 */

import { ER } from '../../../base/error-codes.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import { namesIn } from '../../shared/names-in.ts';
import { PROFILE_NAMES, type ProfileName } from '../../shared/profiles.ts';

/** Unsupported functions, by the version that introduced them. */
const FUNCTIONS: Readonly<Record<ProfileName, ReadonlySet<string>>> = {
  'v5.5.0-nightly': namesIn(`
    ACOS AES_DECRYPT AES_ENCRYPT APPROX_COUNT_DISTINCT APPROX_PERCENTILE ASIN ATAN ATAN2
    BENCHMARK BIN_TO_UUID CHAR COMPRESS COS COT CURRENT_ROLE DECODE ENCODE EXPORT_SET
    EXTRACTVALUE FORMAT_BYTES FORMAT_NANO_TIME GET_FORMAT INET6_ATON INET6_NTOA INET_ATON
    INET_NTOA INTERVAL IS_IPV4 IS_IPV4_COMPAT IS_IPV4_MAPPED IS_IPV6 IS_UUID JSON_ARRAY_APPEND
    JSON_ARRAY_INSERT JSON_CONTAINS_PATH JSON_DEPTH JSON_KEYS JSON_MERGE JSON_MERGE_PATCH
    JSON_MERGE_PRESERVE JSON_OBJECTAGG JSON_PRETTY JSON_QUOTE JSON_SEARCH JSON_STORAGE_SIZE
    JSON_VALID LASTVAL LOAD_FILE MAKE_SET NAME_CONST NEXTVAL PASSWORD PERIOD_ADD PERIOD_DIFF
    RANDOM_BYTES SETVAL SIN TAN TIDB_BOUNDED_STALENESS TIDB_DECODE_KEY TIDB_DECODE_PLAN
    TIDB_DECODE_SQL_DIGESTS TIDB_IS_DDL_OWNER TIDB_PARSE_TSO TIDB_SHARD TRANSLATE
    UNCOMPRESS UNCOMPRESSED_LENGTH UUID_TO_BIN VITESS_HASH WEIGHT_STRING`),
  'v6.5.0': namesIn(`
    JSON_STORAGE_FREE REGEXP_INSTR REGEXP_REPLACE REGEXP_SUBSTR SM3 TIDB_CURRENT_TSO
    TIDB_DECODE_BINARY_PLAN VALIDATE_PASSWORD_STRENGTH`),
  'v8.5.0': namesIn(`
    CURRENT_RESOURCE_GROUP GROUPING ILIKE JSON_MEMBEROF JSON_OVERLAPS JSON_SCHEMA_VALID
    TIDB_ENCODE_INDEX_KEY TIDB_ENCODE_RECORD_KEY TIDB_ENCODE_SQL_DIGEST TIDB_MVCC_INFO
    TIDB_PARSE_TSO_LOGICAL TIDB_ROW_CHECKSUM VEC_AS_TEXT VEC_COSINE_DISTANCE VEC_DIMS
    VEC_FROM_TEXT VEC_L1_DISTANCE VEC_L2_DISTANCE VEC_L2_NORM VEC_NEGATIVE_INNER_PRODUCT`),
};

/** Names that TiDB's parser knows but that are not implemented, at least in older versions. */
const UNKNOWN_TO_TIDB: ReadonlySet<string> = namesIn(`
  DES_DECRYPT DES_ENCRYPT ENCRYPT IS_FREE_LOCK IS_USED_LOCK MASTER_POS_WAIT OLD_PASSWORD
  RELEASE_ALL_LOCKS UUID_SHORT VALIDATE_PASSWORD_STRENGTH`);

/** Error 1305, or error 1235 if this version of TiDB has the function. */
export function missingFunction(name: string, database: string, version: ProfileName): SqlError {
  const versions = PROFILE_NAMES.slice(0, PROFILE_NAMES.indexOf(version) + 1);
  if (versions.some((each) => FUNCTIONS[each].has(name))) {
    return notSimulated(`the function ${name}`);
  }
  if (database === '') return new SqlError(ER.NO_DB_ERROR, 'No database selected');
  const shown = UNKNOWN_TO_TIDB.has(name) ? name : `${database}.${name.toLowerCase()}`;
  return new SqlError(ER.SP_DOES_NOT_EXIST, `FUNCTION ${shown} does not exist`, '42000');
}

const DEFINES = String.raw`^\s*(?:create|alter|drop|show\s+create)\s+(?:or\s+replace\s+)?`;

/** Statements that the grammar lacks, by their first words. */
const STATEMENTS = `admin|alter\\s+(?:database|schema|instance|range)|binlog|calibrate|call|cancel|
  (?:create|drop)\\s+(?:statistics|procedure)|drop\\s+stats|load\\s+stats|plan\\s+replayer|
  query\\s+watch|recommend|rename\\s+user|restart|set\\s+(?:default\\s+)?role|
  set\\s+(?:resource|password|binding)|analyze\\s+incremental|
  shutdown|show\\s+(?:(?:full|global|session)\\s+)?(?:backups|binary|binding\\w*|builtins|
  column_stats_usage|extended|grants|histograms_in_flight|import|master|placement|privileges|
  profiles?|replica|restores|session_states|slave|stats_\\w+|table\\s+\\S+\\s+next_row_id)`;

/** Unsupported clauses, recognized when a parse error falls within their pattern. */
const CLAUSES: readonly (readonly [RegExp, string])[] = [
  [/\bpartitions?\b(?:\s+by)?/gi, 'selecting or altering partitions'],
  [/\bfulltext\b|\bspatial\b/gi, 'FULLTEXT indexes'],
  [
    /\b(?:key|index)\b[^(,]*\((?:\s*[\w`]+(?:\s*\(\d+\))?(?:\s+(?:asc|desc))?\s*,)*\s*\(/gi,
    'indexes on expressions',
  ],
  [/\bglobal\b(?=\s*(?:[,)]|$))/gi, 'global indexes'],
  [/\btype\s+hypo\b/gi, 'hypothetical indexes'],
  [/\bstats_extended\b.*/gis, 'extended statistics'],
  [/\b(?:national|nchar)\b/gi, 'NATIONAL CHAR: write CHAR'],
  [/=\s*binary\s*$/gi, 'the character set binary'],
  [
    new RegExp(`${DEFINES}(?:\\w+\\s*=\\s*\\S+\\s+|sql\\s+security\\s+\\w+\\s+)*view\\b`, 'gi'),
    'views',
  ],
  [new RegExp(`${DEFINES}sequence\\b`, 'gi'), 'sequences'],
  [/\bnext\s+value\s+for\s+\S+/gi, 'sequences'],
  [/\bchar\s*\([^)]*\busing\b/gi, 'the function CHAR'],
  [/\bweight_string\s*\(.*\)/gis, 'the function WEIGHT_STRING'],
  [/\bcurrent_role\b/gi, 'the function CURRENT_ROLE'],
  [new RegExp(`${DEFINES}(?:global\\s+)?temporary\\b`, 'gi'), 'temporary tables'],
  [new RegExp(`${DEFINES}(?:user|role)\\b`, 'gi'), 'accounts'],
  [/^\s*(?:grant|revoke)\b/gi, 'accounts'],
  [/\bplacement\s+policy\b.*/gis, 'placement policies'],
  [/\b(?:enum|set)\s*\([^)]*\b(?:0x|[bx]')/gi, 'binary literals as ENUM members'],
  [new RegExp(`${DEFINES}resource\\s+group\\b`, 'gi'), 'resource groups'],
  [new RegExp(`${DEFINES}(?:global\\s+|session\\s+)?binding\\b`, 'gi'), 'plan bindings'],
  [/^\s*load\s+data\b/gi, 'LOAD DATA'],
  [/^\s*import\s+into\b/gi, 'IMPORT INTO'],
  [/^\s*(?:backup|restore)\b/gi, 'BACKUP and RESTORE'],
  [/^\s*(?:flashback|recover)\b/gi, 'FLASHBACK and RECOVER'],
  [/^\s*(?:lock|unlock)\s+(?:tables?|stats)\b/gi, 'LOCK TABLES'],
  [/^\s*(?:savepoint|release\s+savepoint)\b|^\s*rollback\s+to\b/gi, 'savepoints'],
  [/^\s*batch\b/gi, 'BATCH (non-transactional DML)'],
  [/^\s*(?:do|trace|help|table)\b/gi, 'this statement'],
  [/^\s*(?:explain|desc(?:ribe)?)\s+(?:analyze\s+|format\s*=\s*\S+\s+)*table\b/gi, 'TABLE t'],
  [new RegExp(`^\\s*(?:${STATEMENTS.replace(/\s+/g, '')})\\b.*`, 'gis'), 'this statement'],
  [/\band\s+(?:no\s+)?chain\b|\b(?:no\s+)?release\b/gi, 'AND CHAIN and RELEASE'],
  [/\bcausal\s+consistency\b/gi, 'CAUSAL CONSISTENCY'],
  [/\bfetch\s+(?:first|next)\b/gi, 'FETCH FIRST'],
  [/\bif\s+(?:not\s+)?exists\b/gi, 'IF EXISTS in ALTER TABLE'],
  [/\b(?:in)?visible\b/gi, 'invisible indexes'],
  [/^\s*analyze\s+table\s+\S+\s+\w+/gi, 'ANALYZE of part of a table'],
  [
    /^\s*alter\s+table\s+\S+\s+(?:alter\s+index|attributes|cache|compact|force|nocache|ttl)\b.*/gis,
    'this ALTER TABLE clause',
  ],
  [/\balter\s+(?:index|constraint|check)\b.*/gis, 'this ALTER TABLE clause'],
  [/\bconvert\s+to\s+character\b|\badd\s+(?:column\s*)?\(/gi, 'this ALTER TABLE clause'],
  [/^\s*alter\s+table\s[^,]*\border\s+by\b/gi, 'ALTER TABLE … ORDER BY'],
  [/\binto\s+(?:outfile|dumpfile)\b/gi, 'INTO OUTFILE'],
  [/\bwith\s+rollup\b/gi, 'WITH ROLLUP'],
  [/\binterval\s*\([^()]*,[^()]*\)[^;]{0,8}/gi, 'the function INTERVAL'],
  [/\bmember\s+of\b/gi, 'MEMBER OF: write JSON_CONTAINS'],
  [/\bilike\b/gi, 'ILIKE'],
  [/\btablesample\b/gi, 'TABLESAMPLE'],
  [/\bttl(?:_enable|_job_interval)?\b(?:\s*=.*)?/gi, 'the table option TTL'],
  [/\bauto_random_base\b/gi, 'the table option AUTO_RANDOM_BASE'],
  [/\bshard_row_id_bits\b/gi, 'the table option SHARD_ROW_ID_BITS'],
  [/\bpre_split_regions\b/gi, 'the table option PRE_SPLIT_REGIONS'],
];

/** Statements that TiDB parses only to reject them with a specific error. */
const MISUSES: readonly (readonly [RegExp, number, string])[] = [
  [/^\s*optimize\b.*/gis, ER.UNSUPPORTED_DDL_OPERATION, 'OPTIMIZE TABLE is not supported'],
  [
    /\bwith\s+read\s+lock\b/gi,
    ER.UNKNOWN_ERROR,
    'FLUSH TABLES WITH READ LOCK is not supported.  Please use @@tidb_snapshot',
  ],
  [
    /^\s*create\s+table\s+(?:if\s+not\s+exists\s+)?[^\s(]+\s*$/gi,
    ER.TABLE_MUST_HAVE_COLUMNS,
    'A table must have at least 1 column',
  ],
  [/^\s*values\s+row\b/gi, 1051, "Unknown table ''"],
  [
    /\blimit\s+\d+(?:\s*(?:,|offset)\s*\d+)?\s+union\b/gi,
    ER.WRONG_USAGE,
    'Incorrect usage of UNION and LIMIT',
  ],
  [/\border\s+by\s+[\w.]+\s+union\b/gi, 1221, 'Incorrect usage of UNION and ORDER BY'],
  [
    /^\s*create\s+table\s+\S+\s+(?:as|select)\b/gi,
    ER.UNKNOWN_ERROR,
    "'CREATE TABLE ... SELECT' is not implemented yet",
  ],
];

/** Deeper statements work as long as they fit the call stack, which depends on the engine. */
export function tooDeeplyNested(): SqlError {
  return notSimulated('a statement nested this deeply: keep to the limit of 100 levels');
}

/** The error for the unsupported clause, if any, that contains the offset of a parse error. */
export function unsupportedClauseAt(text: string, offset: number): SqlError | undefined {
  const clause = CLAUSES.find(([words]) => covers(text, words, offset));
  if (clause !== undefined) return notSimulated(clause[1]);
  const misuse = MISUSES.find(([words]) => covers(text, words, offset));
  return misuse === undefined ? undefined : new SqlError(misuse[1], misuse[2]);
}

function covers(text: string, words: RegExp, offset: number): boolean {
  for (const { index, 0: found } of text.matchAll(words)) {
    const end = index + found.length;
    if (index <= offset && (offset < end || end === text.length)) return true;
  }
  return false;
}
