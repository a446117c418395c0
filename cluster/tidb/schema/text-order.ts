/** Character sets and collations as definitions and statements name them. */

import { charsetName, charsetOf, collationOf } from '../../shared/charsets.ts';
import { sortKey } from '../../shared/collations/sort-key.ts';
import { notSimulated, SqlError } from '../../shared/errors.ts';
import type { Profile, ProfileName } from '../../shared/profiles.ts';
import type { ColumnDefinition, DefinitionOption } from '../sql/ast/ast.ts';
import type { SqlType } from './catalog-type.ts';

/** Character set and collation, as a table or a column names them. */
interface TextOrder {
  readonly charset: string | undefined;
  readonly collation: string | undefined;
  /** BINARY: the collation of the character set is meant that goes by codes. */
  readonly byCode?: true;
}

/** Collation of all texts that nothing else is said of. */
export const STANDARD_ORDER = 'utf8mb4_bin';

/** Throws 1115, and 1235 for character sets other than UTF-8. */
export function checkCharset(name: string): void {
  const charset = charsetOf(name);
  if (charset.name === 'binary') {
    throw notSimulated('texts of the character set binary: declare VARBINARY');
  }
  if (!charset.name.startsWith('utf8')) throw notSimulated(`the character set ${charset.name}`);
}

export function wrongCharset(collation: string, charset: string): SqlError {
  const text = `COLLATION '${collation}' is not valid for CHARACTER SET '${charset}'`;
  return new SqlError(1253, text);
}

/** The collation that a definition asks for, or else `standard`. Throws 1115, 1235, 1253, 1273. */
export function orderOfTexts(
  { charset, collation, byCode }: TextOrder,
  standard: string,
  version: ProfileName,
): string {
  if (charset !== undefined) checkCharset(charset);
  if (collation === undefined) {
    const usual = charset === undefined ? standard : charsetOf(charset).collation;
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
export function textOptions(options: readonly DefinitionOption[]): TextOrder {
  const given = (name: string): string | undefined =>
    options.findLast((option) => option.name === name)?.value;
  return { charset: given('CHARSET'), collation: given('COLLATE') };
}

/** The type with the collation of its texts. Throws 1115, 1235, 1253, 1273, 1291. */
export function inOrder(
  type: SqlType,
  { name, type: given }: ColumnDefinition,
  { collation: standard, profile }: { readonly collation: string; readonly profile: Profile },
): SqlType {
  const collation = orderOfTexts(given, standard, profile.name);
  const keys = type.members?.map((member) => sortKey(member, collation)) ?? [];
  const twice = keys.findIndex((key, i) => keys.indexOf(key) < i);
  if (twice >= 0) {
    const text = `Column '${name}' has duplicated value '${type.members?.[twice]}' in ${type.name}`;
    throw new SqlError(1291, text);
  }
  const isText = type.kind === 'string' && type.bytes !== true;
  return isText && collation !== STANDARD_ORDER ? { ...type, collation } : type;
}
