/**
 * Which collation several texts have together: the one whose origin counts most, and `_bin` where
 * two count the same. Source: TiDB `expression/collation.go`.
 */

import { SqlError } from '../../../shared/errors.ts';
import { BYTES, Coercibility, type SqlType } from '../../schema/catalog-type.ts';
import type { Compiled, SessionView } from '../context.ts';
import { encodeBytes } from './bytes.ts';
import { ofOne } from './expression-constant.ts';

/** A collation and what it counts; that of bytes, numbers and times is `binary`. */
interface Claim {
  readonly collation: string;
  readonly coercibility: Coercibility;
}

/** The collation of a type, as COLLATION() tells it. */
export function claimOf({ kind, bytes, collation, coercibility }: SqlType): Claim {
  if (kind === 'null') return { collation: 'binary', coercibility: Coercibility.null };
  if (kind !== 'string') return { collation: 'binary', coercibility: Coercibility.number };
  const name = bytes === true ? 'binary' : (collation ?? 'utf8mb4_bin');
  return { collation: name, coercibility: coercibility ?? Coercibility.implicit };
}

/** Throws 1267, 1270 or 1271 where texts of these types cannot be compared. */
export function comparedBy(types: readonly SqlType[], operation: string): string {
  const { collation, coercibility } = together(types, operation);
  if (coercibility === Coercibility.none) throw illegalMix(types, operation);
  return collation;
}

/** Whether a collation takes upper and lower case for the same. */
export function ignoresCase(collation: string): boolean {
  return collation.endsWith('_ci');
}

/** The type of a text that is made of others. Throws 1267, 1270, 1271. */
export function madeOf(
  type: SqlType,
  types: readonly SqlType[],
  operation: string,
  session: SessionView,
): SqlType {
  if (type.kind !== 'string' || type.bytes === true) return type;
  const claim = together(types, operation);
  // Numbers and times say nothing of the text that is made of them.
  return claim.collation === 'binary' ? literalIn(type, session) : withClaim(type, claim);
}

/** The type of a column of UNION. Throws 1271. */
export function unitedType(
  type: SqlType,
  types: readonly SqlType[],
  session: SessionView,
): SqlType {
  const united = madeOf(type, types, UNION, session);
  if (united.coercibility === Coercibility.none) throw illegalMix(types, UNION);
  return withClaim(united, { ...claimOf(united), coercibility: Coercibility.implicit });
}

/** A text as the connection's literals are. */
export function literalIn(type: SqlType, { settings }: SessionView): SqlType {
  const { collation = 'utf8mb4_bin' } = settings;
  return withClaim(type, { collation, coercibility: Coercibility.literal });
}

export function withClaim(type: SqlType, { collation, coercibility }: Claim): SqlType {
  if (type.kind !== 'string' || type.bytes === true) return type;
  const { collation: _, coercibility: __, ...plain } = type;
  const other = collation === 'utf8mb4_bin' ? plain : { ...plain, collation };
  return coercibility === Coercibility.implicit ? other : { ...other, coercibility };
}

/** Expressions that are compared in one collation, whatever each has itself. */
export function inOneCollation(parts: readonly Compiled[], operation: string): readonly Compiled[] {
  if (!parts.some(({ type }) => type.kind === 'string')) return parts;
  const types = parts.map(({ type }) => type);
  const collation = comparedBy(types, operation);
  if (collation === 'binary') {
    return parts.some(({ type }) => type.bytes === true) ? parts.map(asBytes) : parts;
  }
  const claim = { collation, coercibility: Coercibility.explicit };
  return parts.map((part) => ({ ...part, type: withClaim(part.type, claim) }));
}

function asBytes(part: Compiled): Compiled {
  if (part.type.kind !== 'string' || part.type.bytes === true) return part;
  return ofOne(BYTES, part, (text) => encodeBytes(text as string));
}

function together(types: readonly SqlType[], operation: string): Claim {
  const [first = { collation: 'binary', coercibility: Coercibility.null }, ...rest] =
    types.map(claimOf);
  return rest.reduce((a, b) => {
    const stronger = strongerOf(a, b);
    if (stronger === undefined) throw illegalMix(types, operation);
    return stronger;
  }, first);
}

/** Undefined where both are demanded and differ. */
function strongerOf(a: Claim, b: Claim): Claim | undefined {
  if (a.coercibility !== b.coercibility) return a.coercibility < b.coercibility ? a : b;
  if (a.collation === b.collation || a.collation === 'binary') return a;
  if (b.collation === 'binary') return b;
  const [wide, alsoWide] = [isWide(a), isWide(b)];
  if (wide !== alsoWide) return wide ? a : b;
  if (a.coercibility === Coercibility.explicit) return undefined;
  const plain = wide ? 'utf8mb4_bin' : 'utf8_bin';
  if (a.collation === plain || b.collation === plain) return a.collation === plain ? a : b;
  return { collation: plain, coercibility: Coercibility.none };
}

/** Characters of three bytes go into those of four. */
function isWide({ collation }: Claim): boolean {
  return collation.startsWith('utf8mb4_');
}

const UNION = 'UNION';
const ORIGINS = ['EXPLICIT', 'NONE', 'IMPLICIT', 'SYSCONST', 'COERCIBLE', 'NUMERIC', 'IGNORABLE'];

function illegalMix(types: readonly SqlType[], operation: string): SqlError {
  const told = (operation === UNION ? [] : types).map((type) => {
    const { collation, coercibility } = claimOf(type);
    return `(${collation},${ORIGINS[coercibility]})`;
  });
  const mix = (list: string) => `Illegal mix of collations ${list}for operation '${operation}'`;
  if (told.length === 2) return new SqlError(1267, mix(`${told.join(' and ')} `));
  if (told.length === 3) return new SqlError(1270, mix(`${told.join(', ')} `));
  return new SqlError(1271, mix(''));
}
