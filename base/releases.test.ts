import { expect, test } from 'vitest';
import { atLeast, cancelsWithoutPanic, hasFeature } from './releases.ts';

test.each([
  'TiDB b52e9d',
  'TiDB 9a5c8821-dirty',
  '1234567',
  'TiDB None',
  'TiDB of unknown version',
  'v8.4.0-this-is-a-placeholder',
  'TiDB v8.2.0-alpha-4079-g9a5c8821c6-dirty',
  undefined,
])('a build with the version %s counts as master', (version) => {
  expect(cancelsWithoutPanic(version)).toBe(true);
  expect(hasFeature(version, 'altered jobs')).toBe(true);
  expect(atLeast(version, [9, 0])).toBe(true);
});

test.each([
  'TiDB v7.5.5',
  'v5.5.0-nightly',
  'v6.5.0-12-gb52e9d-dirty',
  'v7.1.0-alpha-1072-gb52e9d',
  '',
])('a build with the version %s does not', (version) => {
  expect(cancelsWithoutPanic(version)).toBe(false);
});
