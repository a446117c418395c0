/** Binary strings, represented as JavaScript strings with one byte per character. */
import { MAX_UNSIGNED } from '../../../shared/datum.ts';
import { utf8 } from '../../../shared/utf8.ts';

/** Encodes a string as UTF-8 bytes. */
export function encodeBytes(text: string): string {
  for (let i = 0; i < text.length; i++) {
    if (text.charCodeAt(i) > 0x7f) return utf8(text).map(toChar).join('');
  }
  return text;
}

const toChar = (byte: number): string => String.fromCharCode(byte);

/** Decodes hexadecimal digits to bytes. */
export function fromHex(digits: string): string {
  return digits.replace(/..?/g, (pair) => toChar(Number.parseInt(pair, 16)));
}

export function toHex(bytes: string): string {
  const pair = (byte: string): string => byte.charCodeAt(0).toString(16).padStart(2, '0');
  return Array.from(bytes, pair).join('').toUpperCase();
}

/** Decodes UTF-8 bytes; undefined if they are invalid. */
export function decodeBytes(bytes: string): string | undefined {
  const { text, whole } = readUtf8(bytes);
  return whole ? text : undefined;
}

/** Decodes the longest valid UTF-8 prefix; `whole` is true if that is all the bytes. */
export function readUtf8(bytes: string): { readonly text: string; readonly whole: boolean } {
  let text = '';
  for (let at = 0; at < bytes.length; at++) {
    const lead = bytes.charCodeAt(at);
    const more = lead < 0x80 ? 0 : lead < 0xc2 ? -1 : lead < 0xe0 ? 1 : lead < 0xf0 ? 2 : 3;
    if (more < 0 || lead > 0xf4) return { text, whole: false };
    let point = more === 0 ? lead : lead & (0x3f >> more);
    for (let i = 0; i < more; i++) {
      const next = bytes.charCodeAt(++at);
      if ((next & 0xc0) !== 0x80) return { text, whole: false };
      point = (point << 6) | (next & 0x3f);
    }
    const shortest = more === 2 ? 0x800 : more === 3 ? 0x10000 : 0;
    if (point < shortest || point > 0x10ffff || (point >= 0xd800 && point < 0xe000))
      return { text, whole: false };
    text += String.fromCodePoint(point);
  }
  return { text, whole: true };
}

/** The bytes of a BIT(width) value, most significant first. */
export function bitBytes(value: number | bigint, width: number): string {
  return fromHex(value.toString(16).padStart(2 * Math.ceil(width / 8), '0'));
}

/** The numeric value of a literal such as 0x41, clamped to 64 bits. */
export function bytesNumber(bytes: string): bigint {
  let number = 0n;
  for (let i = 0; i < bytes.length; i++) number = (number << 8n) | BigInt(bytes.charCodeAt(i));
  return number > MAX_UNSIGNED ? MAX_UNSIGNED : number;
}
