import { expect, test } from 'vitest';
import { Scalars } from './scalars.ts';
import { Tape } from './tape.ts';
import { TapeReader } from './tape-reader.ts';

/** Parses a text in chunks of `size` bytes and returns its operations as EDN. */
function read(text: string, size: number): string[] {
  const bytes = new TextEncoder().encode(text);
  const tape = new Tape(new Scalars());
  const found: string[] = [];
  const reader = new TapeReader(tape, {
    operation: () => found.push(tape.textAt(0)),
    line: (line) => found.push(`not read: ${line}`),
  });
  for (let at = 0; at < bytes.length; at += size) {
    reader.push(bytes.subarray(at, at + size), false);
  }
  reader.push(new Uint8Array(0), true);
  return found;
}

test('EDN and JSON give the same operations, in chunks of any size', () => {
  const edn =
    '[{:type :ok, :value [[:append "k é" 1] [:r -2 nil]], :time 10000085240}\n{:a #{1.5}}]';
  const json =
    '{"type":"ok","value":[["append","k \\u00e9",1],["r" ,-2,null]],"time" : 10000085240}\n{"a":[1.5]}';
  const operations = ['{type ok value [[append k é 1] [r -2 nil]] time 10000085240}', '{a [1.5]}'];
  for (const size of [1, 2, 3, 7, 1000]) {
    expect(read(edn, size)).toEqual(operations);
    expect(read(json, size)).toEqual(operations);
  }
});

test('an unterminated operation is rejected at the size limit', () => {
  const longest = 1 << 21;
  const reader = new TapeReader(new Tape(new Scalars()), { operation() {}, line() {} }, longest);
  const push = (text: string): void => reader.push(new TextEncoder().encode(text), false);
  push('\n{:value [');
  push('1 '.repeat(longest / 2 - 100));
  expect(() => push('1 '.repeat(100))).toThrow('line 2: an operation exceeds the limit of 2 MiB');
});

test('a colon before a digit starts a keyword in EDN and ends a key in JSON', () => {
  expect(read('{:1 :2, "3":4, "5" :6}', 100)).toEqual(['{1 "2" 3 4 5 6}']);
});

test('words with a common prefix stay distinct when they repeat', () => {
  const map = '{:index :indent :in :i :indexes :index-of-all "ind" :index}';
  const expected = '{index indent in i indexes index-of-all ind index}';
  for (const size of [5, 1000])
    expect(read(map.repeat(3), size)).toEqual([expected, expected, expected]);
});
