import { setTimeout as sleep } from 'node:timers/promises';
import { expect, onTestFinished, test } from 'vitest';
import type { ArmedFault } from '../../../../nemesis/inject/index.ts';
import { sampleFault } from '../../fault/fault-support.ts';
import type { ClusterFile } from '../../process/cluster-file.ts';
import { readClusterFile } from '../../process/cluster-file.ts';
import { StartedServers } from './started-servers.ts';

/** A file with one server that is started by a command, and reached at a port. */
function fileWith(command: readonly string[], port = 'sql'): ClusterFile {
  const empty = { 'when-alone': [], environment: {}, files: {} };
  const server = { count: 1, ports: [port], command: [...command], ...empty };
  return { user: 'root', 'keep-up': 0, 'set-up': [], servers: { db: server } };
}

test('a missing program is named', async () => {
  await expect(StartedServers.start(fileWith(['no-such-server']), { say() {} })).rejects.toThrow(
    /^--target: db-0 did not start: program no-such-server not found: install it, or give its path$/,
  );
});

test('a server that exits at once is reported with the end of its log', async () => {
  const file = fileWith(['sh', '-c', 'echo "unknown option"; exit 7']);
  await expect(StartedServers.start(file, { say() {} })).rejects.toThrow(
    '--target: db-0 did not start: exit code 7\n  unknown option',
  );
});

test('a server that cannot restart after a kill is given up, and is a finding', async () => {
  const listen = 'require("net").createServer().listen({port}, "127.0.0.1")';
  const again = '[ -e started ] && echo "the log is torn" && exit 3';
  const once = `${again}; touch started; exec node -e '${listen}'`;
  const servers = await StartedServers.start(fileWith(['sh', '-c', once], 'port'), { say() {} });
  try {
    const times = { atUs: 0, untilUs: 1, nemesis: 'by hand', parameters: {} };
    const kill = servers.arm({ fault: 'kill', target: 'db-0', ...times });
    if (typeof kill === 'string') throw new Error(kill);
    kill.inject();
    while (!kill.isHopeless?.()) {
      kill.heal();
      await sleep(10);
    }
    servers.drainLogs(() => {});
    expect(servers.uptime().crashes[0]?.description).toMatch(
      /^db-0 crashed: exit code 3; its log says: .*the log is torn$/,
    );
  } finally {
    await servers.stop();
  }
});

const fatal = (entry: string): string =>
  `[2026/01/01 00:00:00.000 +00:00] [FATAL] [main.go:1] ${entry}`;
const TIMEOUT = fatal('["unexpected error"] [error="[tikv:9001]PD server timeout"]');

test.each([
  [
    'is retried and noted if an outage explains its message',
    ['tikv-0'],
    TIMEOUT,
    { crashes: [], note: expect.stringContaining('tidb-0 had 1 failed start') },
  ],
  [
    'is a crash without an outage, with its own log',
    [],
    TIMEOUT,
    { crashes: [{ description: expect.stringMatching(/exit code 1.*PD server timeout$/) }] },
  ],
  [
    'is a crash during an outage if it has panicked',
    ['tikv-0'],
    fatal('[panic] [recover="invalid memory address or nil pointer dereference"]'),
    { crashes: [{ value: expect.stringContaining('nil pointer') }] },
  ],
])('a failed start of TiDB %s', async (_, down, line, expected) => {
  const listen = `exec node -e 'require("net").createServer().listen({port}, "127.0.0.1")'`;
  const second = `echo >> starts; [ $(wc -l < starts) = 2 ] && echo '${line}' && exit 1`;
  const kind = (script: string) => ({ ports: ['port'], command: ['sh', '-c', script] });
  const text = JSON.stringify({
    servers: { tikv: kind(listen), tidb: kind(`${second}; echo welcome; ${listen}`) },
  });
  const servers = await StartedServers.start(readClusterFile('servers.yaml', text), { say() {} });
  onTestFinished(() => servers.stop());
  const kills = ['tidb-0', ...down].map(
    (name) => servers.arm(sampleFault('kill', name)) as ArmedFault,
  );
  for (const kill of kills) kill.inject();
  for (const [ofTidb] = kills; !ofTidb?.isOver(); await sleep(10)) ofTidb?.heal();
  servers.drainLogs(() => {});
  expect(servers.uptime()).toMatchObject(expected);
});
