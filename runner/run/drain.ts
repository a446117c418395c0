import { setImmediate } from 'node:timers/promises';

/** Drains per turn of Node's event loop, which serves signals, timers and sockets. */
const TURN_EVERY = 64;
let drains = 0;

/**
 * Lets user code run until it waits for the cluster again. It only awaits promises, and Node
 * runs the next tick once the microtask queue is empty. A turn of the event loop would achieve no
 * more, and costs several times as much.
 */
export function drain(): Promise<void> {
  if (++drains % TURN_EVERY === 0) return setImmediate();
  return new Promise((resolve) => process.nextTick(resolve));
}
