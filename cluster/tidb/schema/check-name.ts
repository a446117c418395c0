import { SqlError } from '../../shared/errors.ts';

/** Most characters of a name. */
const LONGEST_NAME = 64;

/** Code of the error that refuses a name, by what it names. */
const WRONG_NAMES = { database: 1102, table: 1103, column: 1166, index: 1280 };

/** Throws 1060 for the first name of a column that comes again. */
export function checkDistinct(names: readonly string[]): void {
  const lower = names.map((name) => name.toLowerCase());
  const twice = names.find((name, i) => lower.indexOf(name.toLowerCase()) < i);
  if (twice !== undefined) throw new SqlError(1060, `Duplicate column name '${twice}'`);
}

/** Throws 1059 for a name that is too long, 1102, 1103, 1166, 1280 for one that ends in a blank. */
export function checkName(kind: keyof typeof WRONG_NAMES, name: string): void {
  if (name === '' || name.endsWith(' ')) {
    throw new SqlError(WRONG_NAMES[kind], `Incorrect ${kind} name '${name}'`);
  }
  if ([...name].length > LONGEST_NAME) {
    throw new SqlError(1059, `Identifier name '${name.slice(0, 100)}' is too long`);
  }
}

/** Comments by what they describe: code of the error, and most characters. */
const COMMENTS = { table: [1628, 2048], field: [1629, 1024], index: [1688, 1024] } as const;

/** Throws 1628, 1629, 1688 for a comment that is too long. */
export function checkComment(kind: keyof typeof COMMENTS, name: string, comment = ''): void {
  const [code, longest] = COMMENTS[kind];
  if ([...comment].length <= longest) return;
  throw new SqlError(code, `Comment for ${kind} '${name}' is too long (max = ${longest})`);
}
