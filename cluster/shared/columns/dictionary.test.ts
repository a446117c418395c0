import { expect, test } from 'vitest';
import { hashText } from '../../sim/rng.ts';
import { Dictionary } from './dictionary.ts';

test('strings keep the codes of their first appearance, also those with equal hashes', () => {
  expect(hashText('costarring')).toBe(hashText('liquid'));
  const texts = ['costarring', '', 'liquid', ...Array.from({ length: 5000 }, (_, i) => `é${i}`)];
  const dictionary = new Dictionary();
  for (const [code, text] of texts.entries()) {
    expect([dictionary.find(text), dictionary.code(text)]).toEqual([-1, code]);
  }
  expect(texts.map((text) => dictionary.code(text))).toEqual([...texts.keys()]);
  expect(texts.map((text) => dictionary.find(text))).toEqual([...texts.keys()]);
});
