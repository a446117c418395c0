import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { onTestFinished } from 'vitest';

/** Flags of a run that takes a moment. */
export const SHORT = ['--run-time=100ms', '--nemesis=none', '--seed=1', '--quiet'];

/** An empty folder that is deleted after the test. */
export function newProject(): string {
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-own-'));
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }));
  return folder;
}

/** The file of a case whose clients raise a counter. With a step above 1 it is invalid. */
export function counterCase({ step = 2, note = 0, offset = 0, slack = 0 } = {}): string {
  return `export default {
    name: 'steps',
    summary: 'a counter rises by one',
    concurrency: 2,
    tables: ['CREATE TABLE steps (id INT PRIMARY KEY, n INT, note INT)', 'INSERT INTO steps VALUES (1, 0, 0)'],
    client: () => () => ({
      f: 'step',
      value: null,
      async perform(session) {
        await session.execute('UPDATE steps SET n = n + ?, note = ? WHERE id = 1', [${step}, ${note}]);
        const { rows } = await session.execute('SELECT n FROM steps WHERE id = 1');
        return rows[0][0] + ${offset};
      },
    }),
    rules: {
      'no-gap': (history) => (history.some((op) => op.value > history.length + ${slack}) ? 'a number was skipped' : undefined),
    },
  };`;
}
