import { randomUUID } from 'node:crypto';
import { readFileSync, statSync } from 'node:fs';
import { setTimeout } from 'node:timers/promises';
import { ifPossible } from '../../../base/if-possible.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { claim, createOwn, moveOwn, overwriteOwn, removeOwn } from '../../store/claim/own-files.ts';
import { lives, thisPlace } from '../../store/live-process.ts';

/**
 * Two soaks in one folder would delete each other's runs, so the running soak holds a lock file
 * with its process id, its namespace and a heartbeat counter.
 *
 * 1. If the holder is in the same namespace, the lock is valid as long as that process exists.
 * 2. A process on another machine or in another container cannot be looked up, and its clock may
 *    differ. The second soak polls the file until the counter changes or the timeout expires.
 */

export interface FolderOwner {
  readonly pid: number;
  /** Machine, boot and process namespace. */
  readonly place: string;
}

/** Heartbeat interval, and the time without a heartbeat after which the lock expires; wall ms. */
export interface Heartbeat {
  readonly everyMs: number;
  readonly timeoutMs: number;
}

const HEARTBEAT: Heartbeat = { everyMs: 5000, timeoutMs: 20_000 };

/** How often to poll the lock file of another process; wall ms. */
const POLL_MS = 250;

/**
 * Acquires the lock file and returns the function that releases it. Throws a `UsageError` if
 * another soak holds it.
 *
 * @param lost called if another soak took the lock while this process was suspended
 */
export async function lockFolder(
  path: string,
  lost: () => void,
  me: FolderOwner = { pid: process.pid, place: thisPlace() },
  heartbeat: Heartbeat = HEARTBEAT,
): Promise<() => void> {
  const signature = `${me.pid}\n${me.place}\n`;
  let beat = 0;
  // Fixed length, so that a heartbeat also succeeds on a full disk.
  const text = (): string => `${signature}${String(beat).padStart(12)}\n`;
  while (!createOwn(path, text())) await removeIfAbandoned(path, me, heartbeat);
  const isMine = (): boolean => read(path).startsWith(signature);
  const timer = setInterval(() => {
    beat++;
    if (isMine()) ifPossible(() => overwriteOwn(path, text()));
    else lost();
  }, heartbeat.everyMs);
  timer.unref();
  return () => {
    clearInterval(timer);
    if (isMine()) ifPossible(() => removeOwn(path));
  };
}

/**
 * The state of a lock, without waiting. A holder on another machine is judged by the time of its
 * last heartbeat, which is good enough for a report but not for taking the lock.
 */
export function lockState(path: string): 'free' | 'held' | 'abandoned' {
  const stats = statSync(path, { throwIfNoEntry: false });
  if (stats === undefined) return 'free';
  const [pid, place] = read(path).split('\n');
  const isHeld =
    place === thisPlace() ? lives(Number(pid)) : Date.now() - stats.mtimeMs < HEARTBEAT.timeoutMs;
  return isHeld ? 'held' : 'abandoned';
}

/** Throws a `UsageError` if the holder is alive. On return, another soak may hold the lock. */
async function removeIfAbandoned(
  path: string,
  me: FolderOwner,
  { timeoutMs }: Heartbeat,
): Promise<void> {
  claim(path);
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
  if (!moveOwn(path, aside)) return;
  if (read(aside) === text) removeOwn(aside);
  else moveOwn(aside, path);
}

/** Returns an empty string if the file does not exist. */
function read(path: string): string {
  return ifPossible(() => readFileSync(path, 'utf8')) ?? '';
}

function isAlive(pid: number, me: FolderOwner): boolean {
  return Number.isSafeInteger(pid) && pid > 0 && pid !== me.pid && lives(pid);
}
