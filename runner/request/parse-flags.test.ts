import { expect, test } from 'vitest';
import { parseSettings } from './parse-flags.ts';

test('each item of a list is checked, as in a configuration file', () => {
  expect(parseSettings({ expectedFindings: 'hang: a.b,leak-goroutines' })).toEqual({
    expectedFindings: ['hang: a.b', 'leak-goroutines'],
  });
  expect(() => parseSettings({ expectedFindings: 'hang: a.b,hnag: typo' })).toThrow(
    'got "hnag: typo"',
  );
});
