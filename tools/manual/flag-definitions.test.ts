import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';
import { FLAG_DEFINITIONS, flagDefinitions } from './flag-definitions.ts';

test('the flags that advice may name are those of the parser; npm run docs updates them', () => {
  expect(readFileSync(FLAG_DEFINITIONS, 'utf8')).toBe(flagDefinitions());
});
