import { ER } from '../../base/error-codes.ts';
import { SqlError } from './errors.ts';
import { type Database, PROFILES, type ProfileName } from './profiles.ts';

export interface Charset {
  readonly name: string;
  readonly description: string;
  readonly collation: string;
  /** Bytes of its longest character. */
  readonly width: number;
}

export interface Collation {
  readonly name: string;
  readonly charset: string;
  readonly id: number;
  readonly standard: boolean;
  readonly sortLength: number;
  readonly pads: boolean;
}

/** The character sets, by name. Source: TiDB `parser/charset`. */
export const CHARSETS: readonly Charset[] = [
  { name: 'ascii', description: 'US ASCII', collation: 'ascii_bin', width: 1 },
  { name: 'binary', description: 'binary', collation: 'binary', width: 1 },
  {
    name: 'gbk',
    description: 'Chinese Internal Code Specification',
    collation: 'gbk_chinese_ci',
    width: 2,
  },
  { name: 'latin1', description: 'Latin1', collation: 'latin1_bin', width: 1 },
  { name: 'utf8', description: 'UTF-8 Unicode', collation: 'utf8_bin', width: 3 },
  { name: 'utf8mb4', description: 'UTF-8 Unicode', collation: 'utf8mb4_bin', width: 4 },
];

type Row = readonly [name: string, id: number, sortLength?: number];

const ROWS: readonly Row[] = [
  ['ascii_bin', 65],
  ['binary', 63],
  ['gbk_bin', 87],
  ['gbk_chinese_ci', 28],
  ['latin1_bin', 47],
  ['utf8_bin', 83],
  ['utf8_general_ci', 33],
  ['utf8_unicode_ci', 192, 8],
  ['utf8mb4_0900_ai_ci', 255, 0],
  ['utf8mb4_0900_bin', 309],
  ['utf8mb4_bin', 46],
  ['utf8mb4_general_ci', 45],
  ['utf8mb4_unicode_ci', 224, 8],
];

const COLLATIONS: readonly Collation[] = ROWS.map(([name, id, sortLength = 1]) => {
  const charset = charsetName(name);
  const standard = CHARSETS.some(({ collation }) => collation === name);
  const pads = name !== 'binary' && !name.includes('_0900_');
  return { name, charset, id, standard, sortLength, pads };
});

/** The collations of a version, by name. Those of Unicode 9.0 came with v7.4. */
export function collationsOf(version: ProfileName): readonly Collation[] {
  if (PROFILES[version].sql.unicode9) return COLLATIONS;
  return COLLATIONS.filter(({ name }) => !name.includes('_0900_'));
}

export function collationNumbered(id: number): Collation | undefined {
  return COLLATIONS.find((each) => each.id === id);
}

/** Collations that TiDB recognizes by name but does not support. */
const OF_MYSQL =
  /^(?:armscii8|ascii|big5|cp\d+|dec8|eucjpms|euckr|gb18030|gb2312|gbk|geostd8|greek|hebrew|hp8|keybcs2|koi8[ru]|latin\d|mac\w+?|sjis|swe7|tis620|ucs2|ujis|utf8|utf8mb4|utf16|utf16le|utf32)_\w*(?:ci|cs|bin)$/;

export function charsetName(collation: string): string {
  return collation.replace(/_.*/, '');
}

/** MySQL 8.0 prints `utf8mb3` for `utf8`, also in the names of its collations. */
function canonical(name: string): string {
  return name.toLowerCase().replace(/^utf8mb3(?=_|$)/, 'utf8');
}

/** The character set of a name. Throws 1115. */
export function charsetOf(name: string): Charset {
  const lower = canonical(name);
  const found = CHARSETS.find((each) => each.name === lower);
  if (found === undefined)
    throw new SqlError(ER.UNKNOWN_CHARACTER_SET, `Unknown character set: '${name}'`);
  return found;
}

const MYSQL_DEFAULTS: Readonly<Record<string, string>> = {
  utf8: 'utf8_general_ci',
  utf8mb4: 'utf8mb4_0900_ai_ci',
};

/** The collation of a character set for which none is named. Throws 1115. */
export function defaultCollation(database: Database, charset = 'utf8mb4'): string {
  const { name, collation } = charsetOf(charset);
  return database === 'mysql' ? (MYSQL_DEFAULTS[name] ?? collation) : collation;
}

/** The collation of a name, if the version supports it. Throws 1273. */
export function collationOf(name: string, version: ProfileName): Collation {
  const lower = canonical(name);
  const found = collationsOf(version).find((each) => each.name === lower);
  if (found !== undefined) return found;
  const problem = OF_MYSQL.test(lower)
    ? 'Unsupported collation when new collation is enabled'
    : 'Unknown collation';
  throw new SqlError(ER.UNKNOWN_COLLATION, `${problem}: '${name}'`);
}
