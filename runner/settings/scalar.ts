import { BYTE_UNITS, formatByteSize } from '../../base/size.ts';
import { type MemoryMix, parseMemoryMix } from '../../cases/index.ts';
import { DURATION_EXPECTED, formatDuration, parseDuration } from './duration.ts';
import { nearMatches } from './suggest.ts';

const BYTES_EXPECTED = 'a number of bytes, or a size such as 512KB, 16MB or 1GB';

const SIZE = /^(\d{1,16}(?:\.\d{1,6})?)\s*(?:([kmgt])(?:i?b)?|b|bytes?)?$/i;

/**
 * Bytes of `4096`, `512KB`, `16 MiB`, `1.5g`; undefined for 0 and for anything else. A GB is 2^30
 * bytes, as TiDB reads it, so it is the same as a GiB.
 */
export function parseBytes(text: string): number | undefined {
  const [, amount, letter = ''] = SIZE.exec(text.trim()) ?? [];
  if (amount === undefined) return undefined;
  const unit = BYTE_UNITS.find(([name]) => name.startsWith(letter.toUpperCase() || '-'))?.[1] ?? 1;
  // A printed size such as 1.1 MiB is rarely a whole number of bytes.
  const bytes = unit === 1 ? Number(amount) : Math.ceil(Number(amount) * unit);
  return bytes > 0 && Number.isSafeInteger(bytes) ? bytes : undefined;
}

/**
 * One kind of option value: its parser, and its description for error messages. A flag and a key
 * of the configuration file use the same one, so both accept and refuse the same texts.
 */
export interface Scalar<T> {
  /** Completes `expected …`. */
  readonly expected: string;
  /** Placeholder in the help text: `<n>`. */
  readonly placeholder?: string;
  /** Words that it accepts, from which a mistyped one gets a suggestion. */
  readonly words?: readonly string[];
  /** Replaces `expected` for a text that has the right form, and so must be out of range. */
  range?(text: string): string | undefined;
  /** The value, or undefined if the text is invalid. */
  parse(text: string): T | undefined;
}

/**
 * In much of the world `500.000` is half a million. Nobody needs the last zero for a fraction, and
 * Wavetank never prints it, so such a number is refused.
 */
export const DOTTED_THOUSANDS = /^[1-9]\d{0,2}\.\d\d0(?!\d)/;

function withoutDottedThousands<T>(scalar: Scalar<T>): Scalar<T> {
  return {
    ...scalar,
    range: (text) =>
      DOTTED_THOUSANDS.test(text)
        ? 'a number without a dot between thousands, or a fraction without trailing zeros'
        : scalar.range?.(text),
    parse: (text) => (DOTTED_THOUSANDS.test(text) ? undefined : scalar.parse(text)),
  };
}

/** Parses a text, ignoring surrounding whitespace. */
export function readScalar<T>(scalar: Scalar<T>, text: string): T | undefined {
  return scalar.parse(text.trim());
}

/** Completes `expected …` for an invalid text. */
export function expectedFor(scalar: Scalar<unknown>, text: string): string {
  return scalar.range?.(text.trim()) ?? scalar.expected;
}

/** The end of the message about an invalid text: `; did you mean hot?`, or nothing. */
export function suggestionFor({ words = [] }: Scalar<unknown>, text: string): string {
  const [nearest] = nearMatches(text.trim(), words);
  return nearest === undefined ? '' : `; did you mean ${nearest}?`;
}

export function wholeNumber(min: number, max: number): Scalar<number> {
  return {
    expected: `a whole number from ${min} to ${max}`,
    placeholder: '<n>',
    parse(text) {
      const value = /^\d[\d_]{0,18}$/.test(text) ? Number(text.replaceAll('_', '')) : Number.NaN;
      return value >= min && value <= max ? value : undefined;
    },
  };
}

const COUNT = /^(\d[\d_]{0,18}|\d{1,3}(?:,\d{3})+|\d{1,9}\.\d{1,9})\s*([a-z]*)$/i;
const MULTIPLIERS: ReadonlyMap<string, number> = new Map([
  ['', 1],
  ['k', 1e3],
  ['m', 1e6],
  ['million', 1e6],
  ['b', 1e9],
  ['billion', 1e9],
]);
const TABLE_SIZE_MAX = 1e12;

/** A number of rows or accounts: `6000`, `50M`, `1.2 million`. */
export const TABLE_SIZE: Scalar<number> = withoutDottedThousands({
  expected: 'a whole number from 2 to 1000B, such as 6000, 500K or 50M',
  placeholder: '<n>',
  parse(text) {
    const [, amount = '', suffix = ''] = COUNT.exec(text) ?? [];
    const multiplier = MULTIPLIERS.get(suffix.toLowerCase()) ?? 0;
    // The product of 1.1 and a million is not exactly a whole number.
    const value = Number((Number(amount.replaceAll(/[_,]/g, '')) * multiplier).toPrecision(15));
    return Number.isInteger(value) && value >= 2 && value <= TABLE_SIZE_MAX ? value : undefined;
  },
});

/** Below 100%, so that a soak in which no seed passed can never be valid. */
export const MAX_UNKNOWN: Scalar<number> = {
  expected: 'a percentage below 100%, such as 0.1%',
  parse: (text) => (/^\d{1,2}(\.\d{1,4})?%$/.test(text) ? Number.parseFloat(text) : undefined),
};

/** A rate per second. */
export const RATE: Scalar<number> = withoutDottedThousands({
  expected: 'a number greater than 0, such as 0.5',
  range: (text) =>
    /^[\d.]+$/.test(text) && Number(text) > 0
      ? 'a number from 0.000000001 to 999999999, with at most 9 decimals'
      : undefined,
  placeholder: '<n>',
  parse(text) {
    const value = /^\d{1,9}(\.\d{1,9})?$/.test(text) ? Number(text) : 0;
    return value > 0 ? value : undefined;
  },
});

/** Virtual time within these bounds, in µs. */
export function durationOf(minUs: number, maxUs?: number): Scalar<number> {
  const least = formatDuration(minUs);
  const bounds =
    maxUs === undefined ? `of at least ${least}` : `from ${least} to ${formatDuration(maxUs)}`;
  return withoutDottedThousands({
    expected: DURATION_EXPECTED,
    placeholder: '<duration>',
    range: (text) => (parseDuration(text) === undefined ? undefined : `a duration ${bounds}`),
    parse(text) {
      const value = parseDuration(text);
      return value !== undefined && value >= minUs && value <= (maxUs ?? value) ? value : undefined;
    },
  });
}

/** One of a few words. Case is ignored, and an underscore or a space may stand for a dash. */
export function oneOf<const T extends string>(words: readonly T[]): Scalar<T> {
  const simple = (word: string): string => word.toLowerCase().replaceAll(/[_ ]/g, '-');
  return {
    expected: `one of ${words.join(', ')}`,
    words,
    parse: (text) => words.find((word) => simple(word) === simple(text)),
  };
}

const SWITCHES = { on: ['on', 'true', 'yes', '1'], off: ['off', 'false', 'no', '0'] };

/** On or off, in any common spelling. */
export const SWITCH: Scalar<'on' | 'off'> = {
  expected: 'on or off',
  placeholder: '<on|off>',
  parse: (text) => (['on', 'off'] as const).find((is) => SWITCHES[is].includes(text.toLowerCase())),
};

/** Any non-empty text; `expected` names its kind. */
export function someText(expected: string): Scalar<string> {
  return { expected, parse: (text) => (text === '' ? undefined : text) };
}

export const SCALE: Scalar<number> = {
  expected: '1 or 1/N with N a power of two, such as 1/64',
  placeholder: '<1/N>',
  range: (text) =>
    /^1\/\d+$/.test(text) ? `1/N with N a power of two from 1 to ${DENOMINATOR_MAX}` : undefined,
  parse: parseScale,
};

/** A 64-bit number, kept as text. */
export const SEED: Scalar<string> = {
  expected: 'a whole number from 0 to 18446744073709551615',
  placeholder: '<number>',
  parse: parseSeed,
};

export const BYTES: Scalar<number> = withoutDottedThousands({
  expected: BYTES_EXPECTED,
  placeholder: '<size>',
  range: (text) => (SIZE.test(text) ? 'a whole number of bytes from 1 to 8191TB' : undefined),
  parse: parseBytes,
});

/** `80%`, a size, or 0; kept as text, in a spelling that each version of TiDB reads. */
export const MEMORY_LIMIT: Scalar<string> = withoutDottedThousands({
  expected: `a percentage from 1% to 99%, ${BYTES_EXPECTED}`,
  parse(text) {
    if (text === '0') return text;
    const [, percent] = /^([1-9]\d?)\s*%$/.exec(text) ?? [];
    if (percent !== undefined) return `${percent}%`;
    const bytes = parseBytes(text);
    return bytes === undefined ? undefined : formatByteSize(bytes);
  },
});

export const MEMORY_MIX: Scalar<MemoryMix> = {
  expected: 'kinds with their weights, such as sort=2,join=1,aggregate=3,distinct=1',
  placeholder: '<kind=n,…>',
  parse: parseMemoryMix,
};

/**
 * The canonical decimal spelling of a 64-bit seed (decimal or 0x…); undefined if it is invalid. It
 * always stays a string: a double would lose the last digits, and the run could not be repeated.
 */
export function parseSeed(text: string): string | undefined {
  if (!/^(\d{1,20}|0x[0-9a-fA-F]{1,16})$/.test(text)) return undefined;
  const value = BigInt(text);
  return value < 1n << 64n ? value.toString() : undefined;
}

/** Largest N of `--scale 1/N`: below that not even the metadata of an account is left. */
const DENOMINATOR_MAX = 1 << 20;

/** N of a scale `1/N` (or `1`, or `1/1`); undefined unless N is a power of two up to 2^20. */
export function parseScale(text: string): number | undefined {
  const match = /^1(?:\/(\d{1,7}))?$/.exec(text);
  if (match === null) return undefined;
  const denominator = Number(match[1] ?? '1');
  const isPowerOfTwo = denominator > 0 && (denominator & (denominator - 1)) === 0;
  return isPowerOfTwo && denominator <= DENOMINATOR_MAX ? denominator : undefined;
}

/** `1/64`, or `1`. */
export function formatScale(denominator: number): string {
  return denominator === 1 ? '1' : `1/${denominator}`;
}

/**
 * `from..to`, or one value that is both ends; undefined if an end cannot be read. Whether the ends
 * are in order is for the caller to check, which knows how to compare them.
 */
export function parseRange<T>(
  text: string,
  parse: (end: string) => T | undefined,
): readonly [from: T, to: T] | undefined {
  const ends = text.split('..');
  const from = parse(ends[0] ?? '');
  const to = parse(ends.at(-1) ?? '');
  return from === undefined || to === undefined || ends.length > 2 ? undefined : [from, to];
}
