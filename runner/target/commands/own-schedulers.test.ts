import { once } from 'node:events';
import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test, vi } from 'vitest';
import { OwnServers } from './own-servers.ts';
import { runCommand } from './run-command.ts';
import { type RunningFile, readRunningFile } from './running-file.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-schedulers-'));
afterAll(() => {
  vi.unstubAllEnvs();
  rmSync(folder, { recursive: true });
});

test('the command that removes a scheduler of PD is kept before PD runs it', async () => {
  const asked: string[] = [];
  const pd = createServer(({ method, url }, answer) => {
    asked.push(`${method} ${url}`);
    answer.end('{}');
  });
  await once(pd.listen(0, '127.0.0.1'), 'listening');
  const path = join(folder, 'servers.yaml');
  const { port } = pd.address() as AddressInfo;
  writeFileSync(
    path,
    `address: mysql://root@127.0.0.1:1\npd-api: 127.0.0.1:${port}\nservers:\n  tidb: { running: { a: 127.0.0.1:1 } }`,
  );
  vi.stubEnv('TMPDIR', mkdtempSync(join(folder, 'tmp-')));
  const servers = new OwnServers(readRunningFile(path) as RunningFile, () => {});
  const scheduler = 'shuffle-leader-scheduler';
  const armed = servers.arm({
    atUs: 0,
    untilUs: 1,
    nemesis: 'by_hand',
    fault: 'scheduler',
    target: 'pd',
    parameters: { scheduler },
  });
  if (typeof armed === 'string') throw new Error(armed);
  armed.inject();
  const [root = ''] = readdirSync(tmpdir());
  const kept = join(tmpdir(), root);
  const { owed } = JSON.parse(readFileSync(join(kept, 'undo.json'), 'utf8'));
  // A busy machine may take longer than the command has in a run.
  expect(await runCommand({ ...owed[0], limitMs: 60_000 }, kept)).toEqual({ lines: [] });
  expect(asked).toContain(`DELETE /pd/api/v1/schedulers/${scheduler}`);
  await servers.stop();
  expect(readdirSync(tmpdir())).toEqual([]);
  pd.close();
});
