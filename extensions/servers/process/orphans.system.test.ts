import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, mkdtempSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { Guard } from './guard.ts';
import { createWorkFolder, killOrphans, WORK_FOLDER_VARIABLE } from './orphans.ts';

/** A process that runs in a folder until it is killed, in its own process group. */
function worker(cwd: string, isServer = true): ChildProcess {
  const env = { ...process.env, ...(isServer && { [WORK_FOLDER_VARIABLE]: cwd }) };
  return spawn('sleep', ['100'], { cwd, env, detached: true, stdio: 'ignore' });
}

test('the guard kills the servers and removes their folder when its pipe closes', async () => {
  const root = createWorkFolder();
  const server = worker(root, false);
  const ended = once(server, 'exit');
  const guard = new Guard(root);
  guard.add(server.pid as number);
  await guard.end();
  expect(await ended).toEqual([null, 'SIGKILL']);
  expect(existsSync(root)).toBe(false);
});

test('the guard also kills a server that was not announced, but no other process', async () => {
  const root = createWorkFolder();
  const [server, other] = [worker(root), worker(root, false)];
  await Promise.all([once(server, 'exit'), new Guard(root).end()]);
  expect([server.signalCode, other.signalCode]).toEqual(['SIGKILL', null]);
  other.kill();
});

test('servers whose run is gone are killed at the next start, and no others', async () => {
  const owner = spawn('true');
  await once(owner, 'exit');
  const orphaned = mkdtempSync(join(tmpdir(), `wavetank-servers-${owner.pid}-`));
  const root = createWorkFolder();
  // The last is a user's shell, in which they read the logs.
  const [orphan, ours, stranger] = [worker(orphaned), worker(root), worker(orphaned, false)];
  const ended = once(orphan, 'exit');
  expect(killOrphans()).toBe(1);
  expect(await ended).toEqual([null, 'SIGKILL']);
  expect([existsSync(orphaned), existsSync(root)]).toEqual([false, true]);
  for (const server of [ours, stranger]) {
    expect(server.exitCode ?? server.signalCode).toBeNull();
    server.kill();
  }
  const guard = new Guard(root);
  await guard.end();
});
