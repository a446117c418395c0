import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { beforeEach, describe, expect, test } from 'vitest';
import { ownFolder } from '../../../testing/commands/temporary-folder.ts';
import { type FolderOwner, lockFolder } from './folder-lock.ts';

/** Two containers with the same process id in different namespaces. */
const HERE: FolderOwner = { pid: 7, place: 'a container' };
const THERE: FolderOwner = { pid: 7, place: 'another container' };
const HEARTBEAT = { everyMs: 100, timeoutMs: 1500 };

let folder = '';
let file = '';
beforeEach(() => {
  folder = ownFolder();
  file = join(folder, 'soak.pid');
});

const never = (): void => expect.unreachable('the folder was not taken');

describe('only one soak can lock a folder', () => {
  test('on one machine: the second is refused unless the first has exited', async () => {
    writeFileSync(file, `${process.ppid}\n`);
    await expect(lockFolder(file, never)).rejects.toThrow(
      /process \d+ is running a soak in this folder: stop it first/,
    );
    writeFileSync(file, '999999999\n');
    const release = await lockFolder(file, never);
    expect(readFileSync(file, 'utf8')).toMatch(new RegExp(`^${process.pid}\n`));
    release();
    expect(existsSync(file)).toBe(false);
  });

  test('across containers: the second is refused while the first sends heartbeats', async () => {
    const release = await lockFolder(file, never, HERE, HEARTBEAT);
    await expect(lockFolder(file, never, THERE, HEARTBEAT)).rejects.toThrow(
      /another machine or container is running a soak in this folder/,
    );
    release();
    (await lockFolder(file, never, THERE, HEARTBEAT))();
  });

  test('only one of two waiting soaks takes over an expired lock', async () => {
    writeFileSync(file, '7\na container that is gone\n           3\n');
    const ended = await Promise.allSettled([
      lockFolder(file, never, HERE, HEARTBEAT),
      lockFolder(file, never, THERE, HEARTBEAT),
    ]);
    expect(ended.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
    expect(readdirSync(folder)).toEqual(['soak.pid']);
    for (const end of ended) if (end.status === 'fulfilled') end.value();
  });

  test('a suspended soak notices that it has lost the lock', async () => {
    let lost = 0;
    const release = await lockFolder(file, () => lost++, HERE, HEARTBEAT);
    writeFileSync(file, `${THERE.pid}\n${THERE.place}\n           1\n`);
    await setTimeout(3 * HEARTBEAT.everyMs);
    release();
    expect(lost).toBeGreaterThan(0);
    expect(readFileSync(file, 'utf8')).toContain(THERE.place);
  });
});
