import { basename, dirname } from 'node:path';
import { afterEach, expect, test, vi } from 'vitest';
import { MissingProgram, optionalProgram, systemProgram } from './system-package.ts';

afterEach(() => vi.unstubAllEnvs());

test('a missing program skips the test, and is named with its install command', () => {
  vi.stubEnv('CI', '');
  expect(() => systemProgram('absentd', 'absent')).toThrow(
    new MissingProgram('absentd: sudo apt-get install absent'),
  );
});

test('in CI a missing program fails the test, unless it is optional', () => {
  vi.stubEnv('CI', 'true');
  expect(() => systemProgram('absentd', 'absent')).toThrow(
    new Error('absentd is missing; run: sudo apt-get install absent'),
  );
  expect(() => optionalProgram('absentd', 'build it')).toThrow(
    new MissingProgram('absentd (optional): build it'),
  );
});

test('an optional program is used if it is on the PATH', () => {
  vi.stubEnv('PATH', dirname(process.execPath));
  expect(optionalProgram(basename(process.execPath), 'build it')).toBe(process.execPath);
});
