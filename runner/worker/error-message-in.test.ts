import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { errorMessageIn } from './error-message-in.ts';

test.each([
  ['Promise.reject(new (class Lost extends Error {})("gone"))', /^Lost\b.*: gone$/],
  ['Promise.reject("gone")', /^\[?UnhandledPromiseRejection: .*"gone"/],
  ['throw "gone"', /^gone$/],
])('the cause of a crash by %s is what was thrown', (code, cause) => {
  const { stderr } = spawnSync(process.execPath, ['--eval', code], { encoding: 'utf8' });
  expect(errorMessageIn(stderr)).toMatch(cause);
});
