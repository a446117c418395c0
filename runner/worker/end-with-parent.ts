import { Worker } from 'node:worker_threads';

/** Interval at which the parent is checked; wall ms. */
const POLL_MS = 500;

/**
 * Kills this process `graceMs` after its parent has died. A busy main thread would not notice, so
 * a separate thread watches.
 */
export function endWithParent(graceMs: number): void {
  const code = `
    const poll = setInterval(() => {
      if (process.ppid === ${process.ppid}) return;
      clearInterval(poll);
      setTimeout(() => process.kill(process.pid, 'SIGKILL'), ${graceMs});
    }, ${POLL_MS});`;
  new Worker(code, { eval: true }).unref();
}
