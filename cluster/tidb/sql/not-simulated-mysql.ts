/**
 * SQL that MySQL has and TiDB lacks. With `database: 'mysql'` it is Wavetank's limit, not a
 * mistake.
 */
import { notSimulated, type SqlError } from '../../shared/errors.ts';
import { tokenize } from './parser/tokenizer.ts';

const DEFINES = String.raw`(?:^|; )(?:CREATE|ALTER|DROP) (?:DEFINER = (?:\S+ ){1,4}?)?`;

/** The patterns match tokens in upper case with a space between them, and `?` for quoted ones. */
const SYNTAX: readonly (readonly [RegExp, string])[] = [
  [/\bLATERAL \(/, "LATERAL: write a correlated subquery; in Drizzle, set mode: 'planetscale'"],
  [/\bJSON_TABLE \(/, 'JSON_TABLE: use JSON_EXTRACT or JSON_CONTAINS'],
  [/\bJSON_VALUE \(/, 'JSON_VALUE: use ->>'],
  [/\) AGAINST \(/, 'FULLTEXT search with MATCH … AGAINST: leave out the requests that use it'],
  [new RegExp(`${DEFINES}TRIGGER\\b`), 'triggers'],
  [new RegExp(`${DEFINES}(?:FUNCTION|PROCEDURE)\\b|^CALL\\b`), 'stored procedures and functions'],
  [new RegExp(`${DEFINES}EVENT\\b`), 'scheduled events'],
  [
    /^CREATE TABLE [^;]*\bSELECT\b/,
    'CREATE TABLE … SELECT: create the table, and then use INSERT … SELECT',
  ],
  [/^SELECT .* INTO @/, 'SELECT … INTO: write SET @name = (SELECT …)'],
  [/\bVALUES ROW \(/, 'VALUES ROW'],
  [/\bSOUNDS LIKE\b/, 'SOUNDS LIKE'],
  [/^XA\b/, 'XA transactions'],
  [/^(?:HANDLER|SIGNAL|CHECKSUM|REPAIR|CHECK TABLE|GET DIAGNOSTICS)\b/, 'this statement'],
  [
    /^(?:CREATE|ALTER) .*(?:\bSPATIAL|[\w?] (?:GEOMETRY\w*|(?:MULTI)?(?:POINT|LINESTRING|POLYGON)))\b/,
    'spatial types and indexes',
  ],
];

const FUNCTION =
  /^(?:ST_\w+|MBR\w+|POINT|LINESTRING|POLYGON|JSON_VALUE|JSON_SCHEMA_\w+|SOUNDEX|UUID_SHORT|UPDATEXML|STATEMENT_DIGEST\w*)$/;

/** The refusal of a text that could not be parsed, if it has such syntax. */
export function unsupportedMysqlSyntax(text: string): SqlError | undefined {
  const words = tokenize(text)
    .map(({ startOffset, stopOffset }) => text.slice(startOffset, stopOffset).toUpperCase())
    .map((word) => (/['"`]/.test(word) ? '?' : word))
    .join(' ');
  const [, feature] = SYNTAX.find(([pattern]) => pattern.test(words)) ?? [];
  return feature === undefined ? undefined : notSimulated(feature);
}

/** The refusal of a function or a collation that an error of TiDB calls unknown. */
export function unsupportedMysqlName({ message }: SqlError): SqlError | undefined {
  const name = /^FUNCTION (?:.*\.)?(\w+) does not exist/.exec(message)?.[1]?.toUpperCase() ?? '';
  if (FUNCTION.test(name)) return notSimulated(`the function ${name}`);
  const [, collation] = /^Unsupported collation .*'(\w+)'/.exec(message) ?? [];
  return collation === undefined ? undefined : notSimulated(`the collation ${collation}`);
}
