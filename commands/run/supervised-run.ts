import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { warn } from '../../runner/run/warn.ts';
import { EXIT } from '../../runner/store/exit-code.ts';
import { endWithParent } from '../../runner/worker/end-with-parent.ts';
import { Interrupt } from '../shared/interrupt.ts';

/**
 * Loading very many rows blocks the event loop, so the process cannot handle signals. Such a
 * run happens in a child process, and the parent handles the signals.
 */

/** Number of rows from which loading takes longer than a person waits for Ctrl-C. */
export const MANY_ROWS = 500_000;

/** Environment variable that marks the child. */
const CHILD_MARK = 'WAVETANK_HAS_PARENT';
/** Time for the child to exit with its verdict after a second signal; wall ms. */
const EXIT_GRACE_MS = 300;
/** Time for a loading child to react to a signal, or for an orphan to end; wall ms. */
const STOP_GRACE_MS = 3000;
const MEMORY_ADVICE =
  'use fewer --accounts, or a larger heap with NODE_OPTIONS=--max-old-space-size=<MiB>';

export function isSupervised(): boolean {
  return process.env[CHILD_MARK] !== undefined;
}

/** Runs this command in a child process, and returns its exit code. */
export async function supervise(): Promise<number> {
  const [program = '', ...args] = process.argv;
  // A process that npx has started stops when its parent dies: see `Interrupt`.
  const env = { ...process.env, [CHILD_MARK]: '1', npm_lifecycle_event: 'npx' };
  const stdio = ['inherit', 'inherit', 'inherit', 'ipc'] as const;
  const child = spawn(program, [...process.execArgv, ...args], { stdio: [...stdio], env });
  let isLoaded = false;
  child.once('message', () => {
    isLoaded = true;
  });
  const killIfLoading = (): void => {
    if (isLoaded || !child.kill('SIGKILL')) return;
    warn('interrupted while loading the accounts: nothing was checked');
  };
  // A message, because on Windows any signal from another process kills at once.
  const forward = (): boolean => child.send('interrupt', () => {});
  const stop = (): void => {
    forward();
    setTimeout(killIfLoading, STOP_GRACE_MS).unref();
  };
  const interrupt = new Interrupt(stop, false, () => {
    forward();
    setTimeout(() => child.kill('SIGKILL'), EXIT_GRACE_MS);
  });
  const [code, signal] = await once(child, 'exit');
  interrupt.dispose();
  // V8 aborts when its heap is full, and the kernel's OOM killer sends SIGKILL.
  if (signal === 'SIGABRT' || (signal === 'SIGKILL' && !child.killed)) {
    warn(`the run ended with ${signal}, probably out of memory; ${MEMORY_ADVICE}`);
  }
  return code ?? EXIT.unknown;
}

/** Ties the child to its parent. Returns the function to call once the accounts are loaded. */
export function attachToSupervisor(): () => void {
  endWithParent(STOP_GRACE_MS);
  let isSent = false;
  return () => {
    if (!isSent && process.connected) process.send?.('loaded', () => {});
    isSent = true;
  };
}

/** In the child, treats each interrupt that the parent forwards as its own. */
export function receiveInterrupts(): void {
  process.on('message', () => process.emit('SIGINT'));
  // The listener must not keep the child alive.
  process.channel?.unref();
}
