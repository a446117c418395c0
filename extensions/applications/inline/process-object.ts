import { format } from 'node:util';
import { Rng } from '../../../cluster/sim/rng.ts';
import type { Callback, Patches } from '../node/patches.ts';
import { scopes, unscoped } from '../node/scope.ts';
import { simulatedOf, TEST_PROCESS } from '../runtime/process.ts';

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
      const { events } = simulatedOf(scope);
      Reflect.apply(events[method], events, args);
      return self;
    });
  }
  patches.intercept(process, 'emit', ({ scope, args: [event, error, detail], real }) => {
    if (!FAILURES.includes(String(event))) return unscoped(real);
    simulatedOf(scope).failed(
      event === 'unhandledRejection' ? event : 'uncaughtException',
      error,
      detail,
    );
    return true;
  });
  patches.intercept(process, 'exit', ({ scope, args: [code = 0] }) => {
    const exit = new Error(`process.exit(${code})`);
    simulatedOf(scope).crash('called', exit, Number(code));
    // The real function does not return either.
    throw exit;
  });
  patches.intercept(process, 'abort', ({ scope }) => {
    const abort = new Error('process.abort()');
    simulatedOf(scope).crash('called', abort);
    throw abort;
  });
  // Before Node 24, an exception in a microtask is reported without its asynchronous context.
  patches.intercept(globalThis, 'queueMicrotask', ({ scope, args: [task], real }) =>
    typeof task === 'function' ? real([() => scope.process.run(task as Callback)]) : real(),
  );
  patches.intercept(process, 'kill', ({ scope, args: [pid, signal = 'SIGTERM'], real }) => {
    if (pid !== process.pid || signal === 0) return real();
    if (!simulatedOf(scope).events.emit(String(signal), signal)) {
      simulatedOf(scope).crash('called', new Error(`process.kill(process.pid, '${signal}')`));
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
}

/** The random stream of a package that is being loaded: the same in every process. */
function loadingRandom(): Rng {
  return new Rng('0', 'app/loading');
}

/** The console writes to the log of the instance: hundreds of seeds would flood a terminal. */
function interceptConsole(patches: Patches): void {
  for (const level of ['log', 'info', 'debug', 'warn', 'error', 'trace', 'dir']) {
    patches.intercept(console, level, ({ scope, args, real }) =>
      scope.process.name === TEST_PROCESS
        ? unscoped(real)
        : simulatedOf(scope).log(format(...args)),
    );
  }
}
