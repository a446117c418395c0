import { expect, test } from 'vitest';
import { decompressSnappy } from './snappy.ts';

const AB = [4, ...Buffer.from('ab')];

test.each([
  ['one byte', [0b0000_0101, 2]],
  ['two bytes', [0b0001_0010, 2, 0]],
  ['four bytes', [0b0001_0011, 2, 0, 0, 0]],
])('a copy with an offset of %s may overlap its source', (_, copy) => {
  expect(decompressSnappy(Buffer.from([7, ...AB, ...copy]), 7).toString()).toBe('abababa');
});

test.each([
  ['truncated', [7, ...AB]],
  ['copied from before its start', [7, ...AB, 0b0000_0101, 3]],
  ['above the limit', [0xff, 0xff, 0xff, 0x7f]],
])('a block that is %s is refused', (_, block) => {
  expect(() => decompressSnappy(Buffer.from(block), 7)).toThrow(RangeError);
});
