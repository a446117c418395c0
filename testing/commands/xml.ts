import fc from 'fast-check';
import { expect } from 'vitest';

/** Decodes the entities and character references in XML text. */
export function decodeXml(text: string): string {
  return text
    .replace(/&#(\d+);/g, (_, code: string) => String.fromCharCode(Number(code)))
    .replaceAll('&lt;', '<')
    .replaceAll('&gt;', '>')
    .replaceAll('&quot;', '"')
    .replaceAll('&amp;', '&');
}

/** Fails unless every element is closed in order; enough of XML for our own files. */
export function assertWellFormed(xml: string): void {
  const open: string[] = [];
  const body = xml.replace(/^<\?xml[^?]*\?>/, '');
  expect(body.replace(/<[^<>]*>/g, '')).not.toMatch(/[<>]/);
  for (const [, close, name, attributes, empty] of body.matchAll(TAG)) {
    if (close === '/') expect(open.pop()).toBe(name);
    else if (empty !== '/') open.push(name as string);
    expect(attributes).toMatch(/^(\s+[a-z]+="[^"<]*")*\s*$/);
  }
  expect(open).toEqual([]);
}

const TAG = /<(\/?)([a-z]+)((?:\s+[a-z]+="[^"]*")*)\s*(\/?)>/g;

/** Replaces each character that XML cannot represent with U+FFFD. */
export function legible(text: string): string {
  return [...text].map((char) => (holds(char.codePointAt(0) as number) ? char : '\ufffd')).join('');
}

function holds(code: number): boolean {
  if (code < 0x20) return code === 9 || code === 10 || code === 13;
  return !(code >= 0xd800 && code <= 0xdfff) && code !== 0xfffe && code !== 0xffff;
}

const CODE_POINT = fc.oneof(
  fc.nat(0x7f),
  fc.nat(0xd7ff),
  fc.integer({ min: 0xe000, max: 0x10ffff }),
);

/** Arbitrary Unicode strings. fast-check's own `binary` unit takes a second to initialize. */
export const ANY_TEXT = fc.array(CODE_POINT).map((codes) => String.fromCodePoint(...codes));
