import { tmpdir } from 'node:os';
import { expect, test } from 'vitest';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { parseConfig } from '../scenarios/config.ts';

test.each(['run', 'soak'])('%s refuses a defect that would never begin', async (command) => {
  const flags = ['--no-config', '--run-time=1h', '--bug=mem.trackerLeak@2h'];
  const { exitCode, stderr } = await wavetankIn(tmpdir(), command, 'ledger', ...flags);
  expect(exitCode).toBe(2);
  expect(stderr).toContain('before that defect begins');
});

test('a wrong time in a file is reported with its line', () => {
  expect(() => parseConfig('my.yaml', 'case: ledger\nbugs: [mem.trackerLeak@soon]\n')).toThrow(
    /^my\.yaml:2.*after the @, expected/,
  );
});
