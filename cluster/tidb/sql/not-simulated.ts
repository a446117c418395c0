/**
 * SQL that TiDB supports and Wavetank does not simulate: functions, and clauses that the grammar
 * lacks. `docs/3-reference/sql.md` gives the reasons.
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
