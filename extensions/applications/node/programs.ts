/** Keeps simulated processes from starting real processes and threads. */
import { EventEmitter } from 'node:events';
import { basename } from 'node:path';
import type { InterceptedCall, Patches } from './patches.ts';
import { type AsyncScope, activeScope } from './scope.ts';
import { locationOf } from './source-positions.ts';

const REMEDIES = {
  'cluster.fork': 'start the file of a worker directly, and set "instances" to their number',
  'a child process':
    'start the service directly, as in node dist/main.js, or turn that feature off',
  'a worker thread': 'configure the service to do that work in its main thread',
} as const;

export function interceptPrograms(patches: Patches): void {
  const programs = process.getBuiltinModule('node:child_process');
  // `spawn`, `exec`, `execFile`, `fork` and `cluster.fork` all end here.
  patches.intercept(programs.ChildProcess.prototype, 'spawn', ({ scope, args, real }) => {
    const { envPairs = [] }: { envPairs?: string[] } = Object(args[0]);
    const isWorker = envPairs.some((pair) => pair.startsWith('NODE_UNIQUE_ID='));
    return refuseConcurrent(scope, isWorker ? 'cluster.fork' : 'a child process', real);
  });
  for (const name of ['spawnSync', 'execSync', 'execFileSync']) {
    patches.intercept(programs, name, (call) => refuseSynchronous(name, call));
  }
  const threads = process.getBuiltinModule('node:worker_threads');
  const construct: ProxyHandler<typeof threads.Worker>['construct'] = (type, args, target) => {
    const real = (): object => Reflect.construct(type, args, target);
    const scope = activeScope();
    return scope === undefined ? real() : refuseConcurrent(scope, 'a worker thread', real);
  };
  patches.set(threads, 'Worker', new Proxy(threads.Worker, { construct }));
  interceptWatchers(patches);
}

/** The work of the program would be missing from the run, so the run proves nothing. */
function refuseConcurrent<T>(
  { process }: AsyncScope,
  what: keyof typeof REMEDIES,
  real: () => T,
): T {
  if (process.outsideCalls > 0) return real();
  const error = refusal(what, `: ${REMEDIES[what]}`);
  process.kernel.escaped(`${what}${locationOf(error)}, which is not simulated: ${REMEDIES[what]}`);
  throw error;
}

/** Packages ask such programs about the machine, and manage without a response. */
function refuseSynchronous(name: string, { scope, args, real }: InterceptedCall): unknown {
  if (scope.process.outsideCalls > 0) return real();
  const [program = ''] = /[^\s(]+/.exec(String(args[0])) ?? [];
  const what = `${name}('${basename(program)}')`;
  const error = refusal(what);
  scope.process.kernel.refused(what + locationOf(error));
  if (name !== 'spawnSync') throw error;
  return { error, status: null, signal: null, output: null, pid: 0, stdout: null, stderr: null };
}

/** Part of the message of every refusal. */
export const NOT_SIMULATED = 'is not simulated by Wavetank';

function refusal(what: string, remedy = ''): Error {
  return Object.assign(new Error(`${what} ${NOT_SIMULATED}${remedy}`), {
    code: 'ERR_ACCESS_DENIED',
  });
}

/** A change of a file would arrive at any time, so a watcher never reports one. */
function interceptWatchers(patches: Patches): void {
  const fs = process.getBuiltinModule('node:fs');
  for (const name of ['watch', 'watchFile']) {
    patches.intercept(fs, name, ({ scope, real }) => {
      if (scope.process.outsideCalls > 0) return real();
      scope.process.kernel.refused(`fs.${name}${locationOf(new Error())}`);
      const watcher = new EventEmitter();
      return Object.assign(watcher, { close() {}, ref: () => watcher, unref: () => watcher });
    });
  }
}
