/**
 * Every timer of a simulated process is taken over when Node creates it, and fires on virtual time.
 * `setTimeout` is not replaced, so this also covers a reference that a package took earlier, and
 * the timers inside Node: `timers/promises`, `AbortSignal.timeout`, `socket.setTimeout`. The
 * objects stay Node's own. Source of their fields: Node's `lib/internal/timers.js`.
 */
import { AsyncResource } from 'node:async_hooks';
import { UsageError } from '../../../base/usage-error.ts';
import type { NodeProcess } from './node-process.ts';
import type { Callback } from './patches.ts';

export interface NodeTimeout extends NodeJS.Timeout {
  /** Empty once it is cleared. */
  _onTimeout: Callback;
  _idleTimeout: number;
  _repeat: number | null;
  _timerArgs?: unknown[];
}

export interface NodeImmediate {
  _onImmediate: Callback;
}

/** The longest delay that Node accepts, 25 days: the real timer never fires. */
const NEVER_MS = 2 ** 31 - 1;

export function adoptTimeout(owner: NodeProcess, timeout: NodeTimeout): void {
  const delayUs = Math.trunc(timeout._idleTimeout) * 1000;
  const args = timeout._timerArgs ?? [];
  const context = new AsyncResource('VirtualTimeout');
  let generation = 0;
  let isReferenced = timeout.hasRef();
  const hasRef = (): boolean => isReferenced;
  const setRef = (value: boolean) => (): NodeTimeout => {
    isReferenced = value;
    return timeout;
  };
  const fire = (): void => {
    const callback = timeout._onTimeout;
    if (timeout._repeat === null) {
      // Takes it off Node's list. The callback is kept, because `refresh` may revive it.
      clearTimeout(timeout);
      timeout._onTimeout = callback;
    } else arm();
    context.runInAsyncScope(callback, timeout, ...args);
  };
  const arm = (): NodeTimeout => {
    const armed = ++generation;
    const isLive = (): boolean => armed === generation && Boolean(timeout._onTimeout);
    owner.addTimer(delayUs, { isLive, hasRef, fire, discard: () => clearTimeout(timeout) });
    return timeout;
  };
  timeout._idleTimeout = NEVER_MS;
  // The real timer must not keep Node's loop busy.
  timeout.unref();
  Object.assign(timeout, { refresh: arm, hasRef, ref: setRef(true), unref: setRef(false) });
  arm();
}

/** An immediate runs in Node's own loop, which the simulation waits for. */
export function adoptImmediate(owner: NodeProcess, immediate: NodeImmediate): void {
  const callback = immediate._onImmediate;
  immediate._onImmediate = (...args) => {
    const context = new AsyncResource('VirtualImmediate');
    owner.runImmediate(() => context.runInAsyncScope(callback, immediate, ...args));
  };
}

/** Throws if `setTimeout` does not return a timer that can be taken over. */
export function requireNodeTimers(): void {
  const timeout = setTimeout(() => {}, 1);
  const isNodeTimeout = Object(timeout)._onTimeout && Object(timeout)._idleTimeout === 1;
  clearTimeout(timeout);
  if (isNodeTimeout) return;
  throw new UsageError(
    "an application needs Node's own timers: switch fake timers off, as with vi.useRealTimers()",
  );
}
