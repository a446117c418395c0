import { cpSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { expect, onTestFinished, test, vi } from 'vitest';
import { packageRoot } from '../../package-root.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';

const FAILED = 'store/bank/20261226T062335Z-1';
const VALID = 'store/ledger/20261226T062338Z-2';

test('wavetank report starts the browser that BROWSER names, unless told not to or that is missing', async () => {
  const home = temporaryFolder();
  const at = (...path: string[]): string => join(home, ...path);
  cpSync(join(packageRoot(), 'testing/releases/0.2.0/kept'), at('store'), { recursive: true });
  writeFileSync(at('browser'), `#!/bin/sh\necho "$1" >> "${at('opened')}"\n`, { mode: 0o755 });
  vi.stubEnv('BROWSER', at('browser'));
  onTestFinished(() => void vi.unstubAllEnvs());
  await wavetankIn(home, 'report', FAILED, '--no-open');
  expect(await wavetankIn(home, 'report', VALID)).toMatchObject({ exitCode: 0, stderr: '' });
  const expected = `${pathToFileURL(at(VALID, 'report.html')).href}\n`;
  await expect.poll(() => readFileSync(at('opened'), 'utf8')).toBe(expected);
  rmSync(at(VALID, 'report.html'));
  vi.stubEnv('BROWSER', './no-such-browser');
  expect(await wavetankIn(home, 'report', VALID)).toEqual({
    exitCode: 0,
    stdout: `report: ${VALID}/report.html`,
    stderr: expect.stringContaining('the browser did not start'),
  });
});
