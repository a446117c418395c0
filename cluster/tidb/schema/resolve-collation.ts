/** Resolves the character sets and collations named in definitions and statements. */

import { ER } from '../../../base/error-codes.ts';
import { charsetName, charsetOf, collationOf, defaultCollation } from '../../shared/charsets.ts';
import { sortKey } from '../../shared/collations/sort-key.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { Profile } from '../../shared/profiles.ts';
import type { ColumnDefinition, DefinitionOption } from '../sql/ast/ast.ts';
import type { SqlType } from './catalog-type.ts';

/** The character set and collation clauses of a table or a column. */
interface CollationClauses {
  readonly charset: string | undefined;
  readonly collation: string | undefined;
  /** The BINARY attribute: use the character set's binary collation. */
  readonly byCode?: true;
}

/** TiDB's default collation, which a type does not name. */
export const DEFAULT_COLLATION = 'utf8mb4_bin';

/** Throws 1115, and 1235 for character sets other than UTF-8. */
export function checkCharset(name: string): void {
  const charset = charsetOf(name);
  if (charset.name === 'binary') {
    throw notSimulated('strings of the character set binary: declare VARBINARY');
  }
  if (!charset.name.startsWith('utf8')) throw notSimulated(`the character set ${charset.name}`);
}

export function wrongCharset(collation: string, charset: string): SqlError {
  const text = `COLLATION '${collation}' is not valid for CHARACTER SET '${charset}'`;
  return new SqlError(ER.COLLATION_CHARSET_MISMATCH, text);
}

/** The collation that a definition specifies, or else `fallback`. Throws 1115, 1235, 1253, 1273. */
export function resolveCollation(
  { charset, collation, byCode }: CollationClauses,
  fallback: string,
  { name: version, database }: Profile,
): string {
  if (charset !== undefined) checkCharset(charset);
  if (collation === undefined) {
    const usual = charset === undefined ? fallback : defaultCollation(database, charset);
    return byCode === true ? charsetOf(charsetName(usual)).collation : usual;
  }
  const { name, charset: own } = collationOf(collation, version);
  if (charset !== undefined && own !== charsetOf(charset).name) {
    throw wrongCharset(name, charsetOf(charset).name);
  }
  checkCharset(own);
  return name;
}

/** CHARSET and COLLATE of a table or a database. */
export function collationClauses(options: readonly DefinitionOption[]): CollationClauses {
  const given = (name: string): string | undefined =>
    options.findLast((option) => option.name === name)?.value;
  return { charset: given('CHARSET'), collation: given('COLLATE') };
}

/** Gives a column's type its collation. Throws 1115, 1235, 1253, 1273, 1291. */
export function withCollation(
  type: SqlType,
  { name, type: given }: ColumnDefinition,
  { collation: fallback, profile }: { readonly collation: string; readonly profile: Profile },
): SqlType {
  const collation = resolveCollation(given, fallback, profile);
  const keys = type.members?.map((member) => sortKey(member, collation)) ?? [];
  const twice = keys.findIndex((key, i) => keys.indexOf(key) < i);
  if (twice >= 0) {
    const text = `Column '${name}' has duplicated value '${type.members?.[twice]}' in ${type.name}`;
    throw new SqlError(ER.DUPLICATED_VALUE_IN_TYPE, text);
  }
  const isText = type.kind === 'string' && type.bytes !== true && type.json !== true;
  return isText && collation !== DEFAULT_COLLATION ? { ...type, collation } : type;
}

/** The collation of a character string type; NULL for binary strings and all other types. */
export function collationOfType({ kind, name, collation }: SqlType): string | null {
  return kind === 'string' && !/BINARY|BLOB|JSON/.test(name)
    ? (collation ?? DEFAULT_COLLATION)
    : null;
}
