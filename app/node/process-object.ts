import { format } from 'node:util';
import { Rng } from '../../cluster/sim/rng.ts';
import { originalStack } from '../modules/source-positions.ts';
import { TEST_PROCESS } from '../runtime/process.ts';
import type { Callback, Patches } from './patches.ts';
import { scopes, unscoped } from './scope.ts';

const FAILURES = ['uncaughtException', 'unhandledRejection'];
/** Events whose listeners belong to the simulated process, and die with it. */
const OWN_EVENT = /^(?:SIG[A-Z\d]+|exit|beforeExit|uncaughtException\w*|unhandledRejection)$/;
// biome-ignore format: a word list is easier to scan in rows
const LISTENER_METHODS = [
  'on', 'once', 'off', 'addListener', 'removeListener', 'prependListener', 'prependOnceListener',
  'removeAllListeners',
] as const;

/** Gives each simulated process its own exit, failure events and signal listeners. */
export function interceptProcess(patches: Patches): void {
  for (const method of LISTENER_METHODS) {
    patches.intercept(process, method, ({ scope, args, self, real }) => {
      if (!OWN_EVENT.test(String(args[0]))) return real();
      const { events } = scope.process;
      Reflect.apply(events[method], events, args);
      return self;
    });
  }
  patches.intercept(process, 'emit', ({ scope, args: [event, error, detail], real }) => {
    if (!FAILURES.includes(String(event))) return unscoped(real);
    scope.process.failed(
      event === 'unhandledRejection' ? event : 'uncaughtException',
      error,
      detail,
    );
    return true;
  });
  patches.intercept(process, 'exit', ({ scope, args: [code = 0] }) => {
    const exit = new Error(`process.exit(${code})`);
    scope.process.crash('called', exit);
    // The real function does not return either.
    throw exit;
  });
  patches.intercept(process, 'kill', ({ scope, args: [pid, signal = 'SIGTERM'], real }) => {
    if (pid !== process.pid || signal === 0) return real();
    if (!scope.process.events.emit(String(signal), signal)) {
      scope.process.crash('called', new Error(`process.kill(process.pid, '${signal}')`));
    }
    return true;
  });
  interceptLoading(patches);
  interceptConsole(patches);
}

/**
 * A package is loaded once, by the first run that needs it. Timers and random numbers of its
 * initialization must not count for that run, or a warm process would give another trace.
 */
function interceptLoading(patches: Patches): void {
  const { Module } = process.getBuiltinModule('node:module');
  patches.intercept(Module.prototype, '_compile', ({ scope, args: [, file], real }) => {
    if (!String(file).includes('node_modules')) return real();
    return scopes.run({ process: scope.process, isReal: true, random: loadingRandom() }, real);
  });
  const prepare = Error.prepareStackTrace as Callback | undefined;
  if (prepare === undefined) return;
  patches.set(Error, 'prepareStackTrace', (...args: unknown[]) => originalStack(prepare(...args)));
}

/** The random stream of a package that is being loaded: the same in every process. */
export function loadingRandom(): Rng {
  return new Rng('0', 'app/loading');
}

/** The console writes to the log of the instance: hundreds of seeds would flood a terminal. */
function interceptConsole(patches: Patches): void {
  for (const level of ['log', 'info', 'debug', 'warn', 'error', 'trace', 'dir']) {
    patches.intercept(console, level, ({ scope: { process }, args, real }) =>
      process.name === TEST_PROCESS ? unscoped(real) : process.log(format(...args)),
    );
  }
}
