import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { claim, type Holder } from './soak-claim.ts';

/** Two containers: their process ids are the same, and say nothing to each other. */
const HERE: Holder = { pid: 7, place: 'a container' };
const THERE: Holder = { pid: 7, place: 'another container' };
const PULSE = { everyMs: 100, patienceMs: 1500 };

let folder = '';
let file = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wavetank-claim-'));
  file = join(folder, 'soak.pid');
});
afterEach(() => rmSync(folder, { recursive: true }));

const never = (): void => expect.unreachable('the folder was not taken');

describe('one soak at a time has a folder', () => {
  test('of one machine: the second is refused, unless the first is gone', async () => {
    writeFileSync(file, `${process.ppid}\n`);
    await expect(claim(file, never)).rejects.toThrow(
      /process \d+ is running a soak in this folder: stop it first/,
    );
    writeFileSync(file, '999999999\n');
    const release = await claim(file, never);
    expect(readFileSync(file, 'utf8')).toMatch(new RegExp(`^${process.pid}\n`));
    release();
    expect(existsSync(file)).toBe(false);
  });

  test('of several containers: the second is refused while the first shows life', async () => {
    const release = await claim(file, never, HERE, PULSE);
    await expect(claim(file, never, THERE, PULSE)).rejects.toThrow(
      /another machine or container is running a soak in this folder/,
    );
    release();
    (await claim(file, never, THERE, PULSE))();
  });

  test('of two that wait for the same dead one only one gets it', async () => {
    writeFileSync(file, '7\na container that is gone\n           3\n');
    const ended = await Promise.allSettled([
      claim(file, never, HERE, PULSE),
      claim(file, never, THERE, PULSE),
    ]);
    expect(ended.map(({ status }) => status).sort()).toEqual(['fulfilled', 'rejected']);
    expect(readdirSync(folder)).toEqual(['soak.pid']);
    for (const end of ended) if (end.status === 'fulfilled') end.value();
  });

  test('and one that had stood still learns that it has lost it', async () => {
    let lost = 0;
    const release = await claim(file, () => lost++, HERE, PULSE);
    writeFileSync(file, `${THERE.pid}\n${THERE.place}\n           1\n`);
    await setTimeout(3 * PULSE.everyMs);
    release();
    expect(lost).toBeGreaterThan(0);
    expect(readFileSync(file, 'utf8')).toContain(THERE.place);
  });
});
