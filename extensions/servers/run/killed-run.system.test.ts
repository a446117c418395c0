import { once } from 'node:events';
import { type AddressInfo, connect, createServer } from 'node:net';
import { createInterface } from 'node:readline';
import { setTimeout as sleep } from 'node:timers/promises';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { wavetankIn } from '../../../testing/commands/command-line.ts';
import { PROGRAM } from '../../../testing/commands/program.ts';
import { temporaryFolder } from '../../../testing/commands/temporary-folder.ts';
import { until } from '../../../testing/commands/until.ts';

/** The COMMIT of this writing transaction never gets its response. */
const HELD_COMMIT = 30;

function start(cwd: string, ...args: string[]) {
  const child = execa(process.execPath, [PROGRAM, ...args], { cwd, reject: false });
  onTestFinished(() => void child.kill('SIGKILL'));
  return child;
}

/** A proxy that changes no byte. `commitsAfterHold` counts the COMMITs of the other clients. */
async function startProxy(serverPort: number) {
  const state = { port: 0, writes: 0, commitsAfterHold: 0 };
  const proxy = createServer((client) => {
    const server = connect(serverPort, '127.0.0.1');
    let hasWritten = false;
    client.on('data', (packet) => {
      const sql = packet.toString('latin1', 5);
      if (sql.startsWith('COMMIT')) {
        if (state.writes >= HELD_COMMIT) state.commitsAfterHold++;
        else if (hasWritten && ++state.writes === HELD_COMMIT) server.pause();
      }
      if (/^(?:INSERT|BEGIN)/.test(sql)) hasWritten = sql.startsWith('INSERT');
      server.write(packet);
    });
    server.on('data', (packet) => client.write(packet));
    for (const socket of [client, server]) {
      socket.on('error', () => {});
      socket.on('close', () => [client, server].map((each) => each.destroy()));
    }
  });
  await once(proxy.listen(0, '127.0.0.1'), 'listening');
  onTestFinished(() => void proxy.close());
  state.port = (proxy.address() as AddressInfo).port;
  return state;
}

test.each(['list-append', 'register'])(
  'a %s run on a healthy server is unknown if it is killed while a COMMIT is in flight',
  async (name) => {
    const project = temporaryFolder();
    const serve = start(project, 'serve', '--port=0', '--seed=1', '--out=served');
    const [address] = await once(createInterface({ input: serve.stdout }), 'line');
    const proxy = await startProxy(Number(/127\.0\.0\.1:(\d+)/.exec(address)?.[1]));
    const target = `--target=mysql://root@127.0.0.1:${proxy.port}/test`;
    const flags = ['--nemesis=none', '--run-time=5m', '--seed=1', '--concurrency=5', '--yes'];
    const run = start(project, 'run', name, target, ...flags);
    await until(() => proxy.commitsAfterHold >= 100);
    // The history is flushed ten times a second.
    await sleep(300);
    run.kill('SIGKILL');
    await run;
    const checked = await wavetankIn(project, 'check', 'last');
    const replayed = await wavetankIn(project, 'replay', 'last');
    for (const { exitCode, stdout } of [checked, replayed]) {
      expect(exitCode, stdout).toBe(3);
      // The COMMIT is known to have been in flight, so no anomaly is left in doubt.
      expect(stdout).not.toContain('may explain');
    }
  },
);
