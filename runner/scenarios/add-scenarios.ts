/** Adds scenarios to the bytes of a configuration, and leaves every other line as it is. */

import { getBOMEncoding } from '@exodus/bytes/encoding-lite.js';
import { isMap, isNode, isScalar } from 'yaml';
import { UsageError } from '../../base/usage-error.ts';
import { decodeText } from '../settings/decode-text.ts';
import { parseYaml } from '../settings/parse-yaml.ts';
import { normalized } from '../settings/read-text.ts';

const KEY = 'scenarios';
const USUAL_INDENT = 2;

/**
 * Throws a `UsageError` for a layout that has no line at which they could be inserted.
 *
 * @param scenarios their YAML, without indentation
 */
export function withScenarios(file: string, saved: Uint8Array, scenarios: string): Uint8Array {
  const { line, head, indent } = placeIn(file, decodeText(saved));
  const added = scenarios.trimEnd().split('\n');
  return insertLines(saved, line, [...head, ...added.map((one) => ' '.repeat(indent) + one)]);
}

interface Place {
  /** The number of lines before the new ones. */
  readonly line: number;
  /** The line with the key, if the file lacks it. */
  readonly head: readonly string[];
  readonly indent: number;
}

/** The first place is the only one at which no comment can belong to an earlier scenario. */
function placeIn(file: string, saved: string): Place {
  const text = normalized(saved);
  const { document, positionOf } = parseYaml(file, text);
  const startOf = (node: unknown): readonly [line: number, indent: number] => {
    const { line, col } = positionOf(isNode(node) ? (node.range?.[0] ?? 0) : 0);
    return [line, col - 1];
  };
  const { contents } = document;
  const pairs = isMap(contents) ? contents.items : [];
  const { key, value } = pairs.find((one) => isScalar(one.key) && one.key.value === KEY) ?? {};
  if ((isMap(contents) && contents.flow) || (isMap(value) && value.flow)) {
    throw new UsageError(`${file}: its scenarios are in braces: write each key on its own line`);
  }
  if (pairs.length === 0)
    return { line: text.split('\n').length, head: [`${KEY}:`], indent: USUAL_INDENT };
  const [firstLine, margin] = startOf(pairs[0]?.key);
  if (key === undefined) {
    const head = [`${' '.repeat(margin)}${KEY}:`];
    const line = linesBeforeComment(text, firstLine - 1);
    return { line, head, indent: margin + USUAL_INDENT };
  }
  const first = isMap(value) ? value.items[0]?.key : undefined;
  const indent = first === undefined ? margin + USUAL_INDENT : startOf(first)[1];
  return { line: startOf(key)[0], head: [], indent };
}

/** A comment directly above a key describes that key, so nothing may come between them. */
function linesBeforeComment(text: string, before: number): number {
  const above = text.split('\n').slice(0, before);
  return above.findLastIndex((line) => !line.trimStart().startsWith('#')) + 1;
}

/** Latin-1 and UTF-16 map every byte back to itself, so even invalid text stays as it was. */
function insertLines(saved: Uint8Array, before: number, added: readonly string[]): Uint8Array {
  const marked = getBOMEncoding(saved);
  const isWide = marked === 'utf-16le' || marked === 'utf-16be';
  const encoding = isWide ? 'utf16le' : 'latin1';
  const inOrder = (bytes: Buffer): Buffer => (marked === 'utf-16be' ? bytes.swap16() : bytes);
  const whole = inOrder(Buffer.from(saved)).toString(encoding);
  const markLength = marked === null ? 0 : isWide ? 1 : 3;
  const lines = whole.slice(markLength).match(/[^\r\n]*(?:\r\n|\r|\n)|[^\r\n]+/g) ?? [];
  const end = /\r\n|\r|\n/.exec(whole)?.[0] ?? '\n';
  const start = lines.slice(0, before).join('');
  const block = (/[^\r\n]$/.test(start) ? end : '') + added.join(end) + end;
  const encoded = isWide ? block : Buffer.from(block).toString(encoding);
  const text = whole.slice(0, markLength) + start + encoded + lines.slice(before).join('');
  return inOrder(Buffer.from(text, encoding));
}
