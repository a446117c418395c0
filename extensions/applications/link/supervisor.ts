/**
 * The thread that owns the child processes. The simulator blocks while a child runs, so it could
 * neither learn of the child's exit nor end one that never responds.
 */
import { type ChildProcess, spawn } from 'node:child_process';
import type { Duplex } from 'node:stream';
import { workerData } from 'node:worker_threads';
import { LINK_DESCRIPTOR } from './protocol.ts';
import { startReaper } from './reaper.ts';
import {
  type FromSupervisor,
  type Launch,
  PATIENCE_MS,
  SLOTS,
  type SupervisorData,
  type ToSupervisor,
} from './supervisor-messages.ts';

const WATCH_MS = 5000;

/** The part of libuv's pipe that Node does not publish. */
interface PipeHandle {
  readonly fd?: number;
  readStop?(): void;
  setBlocking?(isBlocking: boolean): void;
}

const { port, shared } = workerData as SupervisorData;
const children = new Map<
  number,
  { readonly process: ChildProcess; readonly link: Duplex | undefined }
>();

const reaper = startReaper();

function report(message: FromSupervisor): void {
  if (!children.has(message.child)) return;
  port.postMessage(message);
  Atomics.add(shared, SLOTS.messages, 1);
  Atomics.notify(shared, SLOTS.messages);
}

function launch(child: number, { args, cwd, env, output }: Launch): void {
  // In a group of its own, Ctrl-C does not reach it. It exits when its link is closed.
  const options = { cwd, env, detached: true, windowsHide: true };
  const started = spawn(process.execPath, args, {
    ...options,
    stdio: ['ignore', output, output, 'pipe'],
  });
  const link = (started.stdio?.[LINK_DESCRIPTOR] ?? undefined) as Duplex | undefined;
  children.set(child, { process: started, link });
  link?.on('error', () => {});
  const { pid } = started;
  if (pid !== undefined) {
    reaper.add(pid);
    started.on('exit', () => reaper.delete(pid));
  }
  const descriptor = link && handOverDescriptor(started, link);
  report({ child, descriptor });
  if (descriptor === undefined) link?.on('data', (bytes: Buffer) => report({ child, bytes }));
  started.on('error', ({ message }) => report({ child, ending: `could not start: ${message}` }));
  started.on(
    descriptor === undefined ? 'close' : 'exit',
    (code: number | null, signal: string | null) => {
      if (code === null) report({ child, ending: `was ended by ${signal}` });
      else report({ child, ending: `exited with code ${code}`, code });
    },
  );
}

/**
 * Lets the simulator read and write the link itself, which is five times as fast as passing each
 * message through this thread. Undefined on Windows, whose pipes have no descriptor.
 */
function handOverDescriptor(started: ChildProcess, link: Duplex): number | undefined {
  const handle: PipeHandle = Reflect.get(link, '_handle') ?? {};
  const { fd = -1 } = handle;
  if (fd < 0 || !handle.readStop || !handle.setBlocking) return undefined;
  handle.readStop();
  handle.setBlocking(true);
  // Otherwise Node would read the rest of it when the child exits.
  Reflect.set(started.stdio, LINK_DESCRIPTOR, null);
  return fd;
}

port.on('message', (message: ToSupervisor) => {
  const child = children.get(message.child);
  if ('launch' in message) launch(message.child, message.launch);
  else if ('bytes' in message) child?.link?.write(message.bytes);
  else {
    children.delete(message.child);
    child?.process.kill('SIGKILL');
    child?.link?.destroy();
  }
});

let [reads, waitedMs] = [0, 0];
setInterval(() => {
  const latest = Atomics.load(shared, SLOTS.reads);
  waitedMs = latest === reads ? waitedMs + WATCH_MS : 0;
  reads = latest;
  if (waitedMs < PATIENCE_MS) return;
  const child = Atomics.load(shared, SLOTS.awaitedChild);
  report({ child, ending: 'did not respond', isStuck: true });
  children.get(child)?.process.kill('SIGKILL');
}, WATCH_MS);
