import { readdirSync, readFileSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import { openSession } from '../../../runner/mysql-client/open-session.ts';
import { DEFAULTS } from '../../../runner/settings/defaults.ts';
import { systemProgram } from '../../../testing/programs/system-package.ts';
import { inSession, succeeds } from '../connect/server-queries.ts';
import { localFileText } from '../start/local/local-file.ts';
import { ServerGroup } from '../start/processes/server-group.ts';
import { LocalMachine } from '../testing/local-machine.ts';
import { type ClusterFile, readClusterFile } from './cluster-file.ts';
import type { ServerProcess } from './server-process.ts';

function mockFile(): ClusterFile {
  const tidb = { path: join(new LocalMachine('mock-tidb').folder, 'bin', 'tidb-server') };
  return readClusterFile('local', localFileText({ tidb }, { ...DEFAULTS, memory: {} }));
}

function mariadbFile(): ClusterFile {
  systemProgram('mariadbd', 'mariadb-server');
  return readClusterFile('examples/mariadb.yaml');
}

test.each([
  ['a local TiDB', mockFile],
  ['the example of MariaDB', mariadbFile],
])('%s never admits root without the password, and keeps that to itself', async (_, fileOf) => {
  const group = await ServerGroup.of(fileOf());
  onTestFinished(() => group.halt().then(() => group.remove()));
  const server = group.servers[0] as ServerProcess;
  const { port, folder } = server.setup;
  const isOpen = (): Promise<boolean> =>
    succeeds(inSession(openSession(port, 'root'), async () => {}));
  await group.prepare(server);
  group.launch(server);
  for (let isLast = false; !isLast; await sleep(10)) {
    isLast = server.isServing;
    expect(server.exit).toBeUndefined();
    expect(await isOpen()).toBe(false);
  }
  await inSession(group.login.open(port), (session) => session.execute('CREATE DATABASE own'));
  expect(statSync(folder).mode & 0o077).toBe(0);
  const files = readdirSync(folder, { withFileTypes: true }).filter((each) => each.isFile());
  const paths = [
    ...files.map(({ name }) => join(folder, name)),
    ...['cmdline', 'environ'].map((name) => `/proc/${server.pid}/${name}`),
  ];
  for (const path of paths) expect(readFileSync(path, 'utf8')).not.toContain(group.login.password);
});
