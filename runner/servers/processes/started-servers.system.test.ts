import { setTimeout as sleep } from 'node:timers/promises';
import { expect, test } from 'vitest';
import type { ClusterFile } from './cluster-file.ts';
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
    expect(servers.findings()[0]?.cause).toMatch(
      /^db-0 crashed: exit code 3; its log says: .*the log is torn$/,
    );
  } finally {
    await servers.stop();
  }
});
