import fc from 'fast-check';
import { expect, test } from 'vitest';
import { jsonText, parseJson, readJson, storedJson } from './json-document.ts';
import { compareJson } from './json-order.ts';

const OPTIONS = { seed: 1, numRuns: 200 };
const TEXTS = fc.json({ stringUnit: 'binary', maxDepth: 3 });

test('a client reads the value that it wrote', () => {
  const property = fc.property(TEXTS, (text) => {
    const stored = storedJson(parseJson(text));
    expect(JSON.parse(jsonText(stored))).toEqual(JSON.parse(text));
    expect(storedJson(readJson(stored))).toBe(stored);
  });
  fc.assert(property, OPTIONS);
});

test('the order of documents is antisymmetric, and ignores how they were written', () => {
  const property = fc.property(TEXTS, TEXTS, (one, other) => {
    const [a, b] = [parseJson(one), parseJson(other)];
    expect(Math.sign(compareJson(a, b)) + Math.sign(compareJson(b, a))).toBe(0);
    expect(compareJson(a, parseJson(JSON.stringify(JSON.parse(one), null, 2)))).toBe(0);
  });
  fc.assert(property, OPTIONS);
});
