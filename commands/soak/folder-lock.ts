import { randomUUID } from 'node:crypto';
import { readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { UsageError } from '../../runner/settings/usage-error.ts';
import { lives, thisPlace } from '../../runner/store/live-process.ts';
import { StoreError } from '../../runner/store/store-error.ts';

/**
 * Two soaks in one folder would remove each other's runs. So the one at work keeps a file there,
 * with its process id, where that id means something, and a count of its signs of life:
 *
 * 1. A process of the same place can be looked for: it is there, or the claim counts for nothing.
 * 2. One of another machine or container cannot, and their clocks may differ. So the second soak
 *    reads the file until it changes, or has not for long enough.
 */

export interface Holder {
  readonly pid: number;
  /** Machine, boot and process namespace. */
  readonly place: string;
}

/** Wall time between two signs of life, and how long a holder may be silent, in ms. */
export interface Heartbeat {
  readonly everyMs: number;
  readonly timeoutMs: number;
}

const HEARTBEAT: Heartbeat = { everyMs: 5000, timeoutMs: 20_000 };

/** Reading the file of another process this often shows whether it changes; wall ms. */
const POLL_MS = 250;

/**
 * Claims a folder by this file; gives the function that gives it back. Throws a `UsageError` if
 * another soak is at work there.
 *
 * @param lost called if another soak took the folder, because this process had stood still
 */
export async function lockFolder(
  path: string,
  lost: () => void,
  me: Holder = { pid: process.pid, place: thisPlace() },
  heartbeat: Heartbeat = HEARTBEAT,
): Promise<() => void> {
  const signature = `${me.pid}\n${me.place}\n`;
  let beat = 0;
  // Always as long: a sign of life needs no space on a full disk.
  const text = (): string => `${signature}${String(beat).padStart(12)}\n`;
  while (!create(path, text())) await removeIfAbandoned(path, me, heartbeat);
  const isMine = (): boolean => read(path).startsWith(signature);
  const timer = setInterval(() => {
    beat++;
    if (isMine()) writeFileSync(path, text(), { flag: 'r+' });
    else lost();
  }, heartbeat.everyMs);
  timer.unref();
  return () => {
    clearInterval(timer);
    if (isMine()) rmSync(path, { force: true });
  };
}

/** Throws a `UsageError` if the holder is alive. Afterwards the file may be another one. */
async function removeIfAbandoned(
  path: string,
  me: Holder,
  { timeoutMs }: Heartbeat,
): Promise<void> {
  const text = read(path);
  const [pid = '', place = me.place] = text.split('\n').filter((line) => line !== '');
  if (text !== '' && place === me.place) {
    if (!isAlive(Number(pid), me)) return remove(path, text);
    throw new UsageError(`${path}: process ${pid} is running a soak in this folder: stop it first`);
  }
  for (let waitedMs = 0; waitedMs < timeoutMs; waitedMs += POLL_MS) {
    await setTimeout(POLL_MS);
    const now = read(path);
    if (now === text) continue;
    if (now === '' || text === '') return;
    throw new UsageError(`${path}: another machine or container is running a soak in this folder`);
  }
  remove(path, text);
}

/** Removes an abandoned file, unless another soak has just replaced it with its own. */
function remove(path: string, text: string): void {
  const aside = `${path}.${randomUUID()}`;
  try {
    renameSync(path, aside);
    if (read(aside) === text) rmSync(aside);
    else renameSync(aside, path);
  } catch (error) {
    if (!hasCode(error, 'ENOENT')) throw new StoreError(path, error);
  }
}

/** Whether the file was made: it was not there. */
function create(path: string, text: string): boolean {
  try {
    writeFileSync(path, text, { flag: 'wx' });
    return true;
  } catch (error) {
    if (hasCode(error, 'EEXIST')) return false;
    throw new StoreError(path, error);
  }
}

/** Empty if it is not there. */
function read(path: string): string {
  try {
    return readFileSync(path, 'utf8');
  } catch {
    return '';
  }
}

function isAlive(pid: number, me: Holder): boolean {
  return Number.isSafeInteger(pid) && pid > 0 && pid !== me.pid && lives(pid);
}

function hasCode(error: unknown, code: string): boolean {
  return error instanceof Error && 'code' in error && error.code === code;
}
