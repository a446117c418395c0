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
  expect(hasFeature(version, 'typed cancellation')).toBe(false);
});

test.each([
  ['v6.1.7', false],
  ['v6.5.3', false],
  ['TiDB v6.5.4', true],
  ['v6.5.10', true],
  ['v6.6.0', false],
  ['v7.0.0', false],
  ['v7.1.0', true],
  ['v7.5.5', true],
  ['', false],
])('whether %s tells a client that its query has been cancelled is %s', (version, isTold) => {
  expect(cancelsWithoutPanic(version)).toBe(isTold);
});
