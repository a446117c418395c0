/**
 * Derives the collation of an operation over several strings: the lowest coercibility wins, and
 * `_bin` wins a tie. Source: TiDB `expression/collation.go`.
 */

import { ER } from '../../../../base/error-codes.ts';
import { SqlError } from '../../../shared/errors.ts';
import { BYTES, Coercibility, type SqlType } from '../../schema/catalog-type.ts';
import type { Compiled, SessionView } from '../context.ts';
import { encodeBytes } from './bytes.ts';
import { ofOne } from './expression-constant.ts';

/** A collation with its coercibility. Bytes, numbers and times have the collation `binary`. */
interface Derivation {
  readonly collation: string;
  readonly coercibility: Coercibility;
}

/** The collation of a type, as COLLATION() reports it. */
export function derivationOf({ kind, bytes, collation, coercibility }: SqlType): Derivation {
  if (kind === 'null') return { collation: 'binary', coercibility: Coercibility.null };
  if (kind !== 'string') return { collation: 'binary', coercibility: Coercibility.number };
  const name = bytes === true ? 'binary' : (collation ?? 'utf8mb4_bin');
  return { collation: name, coercibility: coercibility ?? Coercibility.implicit };
}

/** The collation in which strings of these types are compared. Throws 1267, 1270 or 1271. */
export function comparisonCollation(types: readonly SqlType[], operation: string): string {
  const { collation, coercibility } = mergeDerivations(types, operation);
  if (coercibility === Coercibility.none) throw illegalMix(types, operation);
  return collation;
}

/** The collation in which a text is searched. Computed JSON, unlike a column, has no say in it. */
export function searchCollation(a: Compiled, b: Compiled, operation: string): string {
  const deciding = [a, b].filter(({ type, column }) => type.json !== true || column !== undefined);
  const types = (deciding.length > 0 ? deciding : [a, b]).map(({ type }) => type);
  return comparisonCollation(types, operation);
}

/** Whether a collation is case-insensitive. */
export function ignoresCase(collation: string): boolean {
  return collation.endsWith('_ci');
}

/** Gives a string result the collation derived from its operands. Throws 1267, 1270, 1271. */
export function withDerivedCollation(
  type: SqlType,
  types: readonly SqlType[],
  operation: string,
  session: SessionView,
): SqlType {
  if (type.kind !== 'string' || type.bytes === true) return type;
  const derivation = mergeDerivations(types, operation);
  // Numbers and times do not determine a collation, so the connection's applies.
  return derivation.collation === 'binary'
    ? literalIn(type, session)
    : withDerivation(type, derivation);
}

/** The type of a column of UNION. Throws 1271. */
export function unitedType(
  type: SqlType,
  types: readonly SqlType[],
  session: SessionView,
): SqlType {
  const united = withDerivedCollation(type, types, UNION, session);
  if (united.coercibility === Coercibility.none) throw illegalMix(types, UNION);
  return withDerivation(united, { ...derivationOf(united), coercibility: Coercibility.implicit });
}

/** Gives a string type the collation and coercibility of the connection's literals. */
export function literalIn(type: SqlType, { settings }: SessionView): SqlType {
  const { collation = 'utf8mb4_bin' } = settings;
  return withDerivation(type, { collation, coercibility: Coercibility.literal });
}

export function withDerivation(type: SqlType, { collation, coercibility }: Derivation): SqlType {
  if (type.kind !== 'string' || type.bytes === true || type.json === true) return type;
  const { collation: _, coercibility: __, ...plain } = type;
  const other = collation === 'utf8mb4_bin' ? plain : { ...plain, collation };
  return coercibility === Coercibility.implicit ? other : { ...other, coercibility };
}

/** Coerces expressions to the one collation in which they are compared. */
export function inOneCollation(parts: readonly Compiled[], operation: string): readonly Compiled[] {
  if (!parts.some(({ type }) => type.kind === 'string')) return parts;
  const types = parts.map(({ type }) => type);
  const collation = comparisonCollation(types, operation);
  if (collation === 'binary') {
    return parts.some(({ type }) => type.bytes === true) ? parts.map(asBytes) : parts;
  }
  const derivation = { collation, coercibility: Coercibility.explicit };
  return parts.map((part) => ({ ...part, type: withDerivation(part.type, derivation) }));
}

function asBytes(part: Compiled): Compiled {
  if (part.type.kind !== 'string' || part.type.bytes === true) return part;
  return ofOne(BYTES, part, (text) => encodeBytes(text as string));
}

function mergeDerivations(types: readonly SqlType[], operation: string): Derivation {
  const [first = { collation: 'binary', coercibility: Coercibility.null }, ...rest] =
    types.map(derivationOf);
  return rest.reduce((a, b) => {
    const stronger = strongerOf(a, b);
    if (stronger === undefined) throw illegalMix(types, operation);
    return stronger;
  }, first);
}

/** The collation that wins; undefined if both are explicit and differ. */
function strongerOf(a: Derivation, b: Derivation): Derivation | undefined {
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

/** utf8mb4 is a superset of utf8, so it wins. */
function isWide({ collation }: Derivation): boolean {
  return collation.startsWith('utf8mb4_');
}

const UNION = 'UNION';
const COERCIBILITY_NAMES = [
  'EXPLICIT',
  'NONE',
  'IMPLICIT',
  'SYSCONST',
  'COERCIBLE',
  'NUMERIC',
  'IGNORABLE',
];

function illegalMix(types: readonly SqlType[], operation: string): SqlError {
  const described = (operation === UNION ? [] : types).map((type) => {
    const { collation, coercibility } = derivationOf(type);
    return `(${collation},${COERCIBILITY_NAMES[coercibility]})`;
  });
  const mix = (list: string) => `Illegal mix of collations ${list}for operation '${operation}'`;
  if (described.length === 2)
    return new SqlError(ER.CANT_AGGREGATE_2COLLATIONS, mix(`${described.join(' and ')} `));
  if (described.length === 3)
    return new SqlError(ER.CANT_AGGREGATE_3COLLATIONS, mix(`${described.join(', ')} `));
  return new SqlError(ER.CANT_AGGREGATE_NCOLLATIONS, mix(''));
}
