/**
 * Interns the scalars of a history as 32-bit codes, so that columns of them can be typed arrays. An
 * integer of up to 30 bits is its own code, nil has a fixed one, and other values are numbered on
 * first use. A keyword equals the string with its name: `:append` in EDN is `"append"` in JSON.
 */

/** A value that is neither a list nor a map. */
export type RecordedScalar = string | number | boolean | null;

const INLINE_LIMIT = 2 ** 30;

export const NIL = -INLINE_LIMIT - 1;

export class Scalars {
  private readonly named: (string | number | boolean)[] = [];
  private readonly codes = new Map<string | number | boolean, number>();

  codeOf(scalar: RecordedScalar): number {
    if (scalar === null) return NIL;
    if (typeof scalar === 'number' && isInline(scalar)) return scalar;
    const known = this.codes.get(scalar);
    if (known !== undefined) return known;
    const code = INLINE_LIMIT + this.named.length;
    this.named.push(scalar);
    this.codes.set(scalar, code);
    return code;
  }

  /** Index among the interned scalars; negative for nil and small integers. */
  ordinalOf(code: number): number {
    return code - INLINE_LIMIT;
  }

  scalarOf(code: number): RecordedScalar {
    if (code === NIL) return null;
    return code < INLINE_LIMIT ? code : (this.named[code - INLINE_LIMIT] as RecordedScalar);
  }

  /** The numeric value of a code; NaN if it is not a number. */
  numberOf(code: number): number {
    if (code !== NIL && code < INLINE_LIMIT) return code;
    const scalar = this.scalarOf(code);
    return typeof scalar === 'number' ? scalar : Number.NaN;
  }

  textOf(code: number): string {
    return code === NIL ? 'nil' : String(this.scalarOf(code));
  }

  /** Like {@link textOf}, but quotes a string that could be mistaken for a number or for nil. */
  literalOf(code: number): string {
    const scalar = this.scalarOf(code);
    const isAmbiguous = typeof scalar === 'string' && NOT_A_STRING.test(scalar);
    return isAmbiguous ? `"${scalar}"` : this.textOf(code);
  }
}

const NOT_A_STRING = /^(?:-?\d{1,15}(?:\.\d+)?|nil|true|false|)$/;

function isInline(value: number): boolean {
  return Number.isInteger(value) && value >= -INLINE_LIMIT && value < INLINE_LIMIT;
}

/** Maps the codes of a few known words to small numbers. */
export class KnownWords {
  private readonly numbers: Uint8Array;

  /** @param words each with its number from 1 to 255 */
  constructor(
    private readonly scalars: Scalars,
    words: Readonly<Record<string, number>>,
  ) {
    const ordinals = Object.keys(words).map((word) => scalars.ordinalOf(scalars.codeOf(word)));
    this.numbers = new Uint8Array(Math.max(...ordinals) + 1);
    Object.values(words).forEach((number, i) => {
      this.numbers[ordinals[i] as number] = number;
    });
  }

  /** The number of the word with this code; 0 if it has none. */
  numberOf(code: number): number {
    const ordinal = this.scalars.ordinalOf(code);
    return ordinal >= 0 && ordinal < this.numbers.length ? (this.numbers[ordinal] as number) : 0;
  }
}
