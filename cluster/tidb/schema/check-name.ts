import { ER } from '../../../base/error-codes.ts';
import { SqlError } from '../../shared/errors.ts';

/** Maximum length of an identifier. */
const MAX_NAME_LENGTH = 64;

/** Error code for an invalid name, by kind of object. */
const WRONG_NAMES = { database: 1102, table: 1103, column: 1166, index: 1280 };

/** Throws 1060 for the first duplicate column name. */
export function checkDistinct(names: readonly string[]): void {
  const lower = names.map((name) => name.toLowerCase());
  const twice = names.find((name, i) => lower.indexOf(name.toLowerCase()) < i);
  if (twice !== undefined) throw new SqlError(ER.DUP_FIELDNAME, `Duplicate column name '${twice}'`);
}

/** Throws 1059 for a name that is too long; 1102, 1103, 1166 or 1280 for a trailing space. */
export function checkName(kind: keyof typeof WRONG_NAMES, name: string): void {
  if (name === '' || name.endsWith(' ')) {
    throw new SqlError(WRONG_NAMES[kind], `Incorrect ${kind} name '${name}'`);
  }
  if ([...name].length > MAX_NAME_LENGTH) {
    throw new SqlError(ER.TOO_LONG_IDENT, `Identifier name '${name.slice(0, 100)}' is too long`);
  }
}

/** Error code and maximum length of a comment, by kind of object. */
const COMMENTS = { table: [1628, 2048], field: [1629, 1024], index: [1688, 1024] } as const;

/** Throws 1628, 1629, 1688 for a comment that is too long. */
export function checkComment(kind: keyof typeof COMMENTS, name: string, comment = ''): void {
  const [code, longest] = COMMENTS[kind];
  if ([...comment].length <= longest) return;
  throw new SqlError(code, `Comment for ${kind} '${name}' is too long (max = ${longest})`);
}
