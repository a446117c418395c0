import { expect, test } from 'vitest';
import { abridged } from './abridge.ts';

const SENTENCE =
  'transfer #41 failed (Lost connection), but is in bank(3): "it said: yes" to the client';

test.each([
  [90, SENTENCE],
  [70, 'transfer #41 failed, but is in bank(3): "it said: yes" to the client'],
  [60, 'transfer #41 failed, but is in bank(3)'],
  [30, 'transfer #41 failed, but is …'],
])('a sentence in %i characters', (most, text) => {
  expect(abridged(SENTENCE, most)).toBe(text);
});
