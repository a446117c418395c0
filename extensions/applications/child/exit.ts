/** Node ends the process as usual. This only tells the simulator why, and where. */
import type { Patches } from '../node/patches.ts';
import { activeScope } from '../node/scope.ts';
import { errorText, locationOf } from '../node/source-positions.ts';
import type { OwnProcess } from './own-process.ts';

const { kill, pid } = process;

export function interceptExit(patches: Patches, own: OwnProcess): void {
  const announce = (cause: string): void => {
    own.link.notify('exiting', cause, activeScope()?.request);
    own.link.flush();
  };
  const called = (call: string): void => announce(`called ${call}${locationOf(new Error())}`);
  process.on('uncaughtExceptionMonitor', (error, origin) => {
    if (process.listenerCount('uncaughtException') > 0) return;
    const how = origin === 'unhandledRejection' ? 'unhandled rejection' : 'uncaught exception';
    announce(`died of an ${how}: ${errorText(error)}`);
  });
  const { emit, exit } = process;
  patches.intercept(process, 'exit', ({ args, real }) => {
    called(`process.exit(${args[0] ?? process.exitCode ?? 0})`);
    return real();
  });
  patches.intercept(process, 'abort', () => {
    called('process.abort()');
    // Without the core dump.
    kill.call(process, pid, 'SIGKILL');
  });
  patches.intercept(process, 'kill', ({ args: [target, signal = 'SIGTERM'] }) => {
    if (target !== process.pid) throw Object.assign(new Error('kill ESRCH'), { code: 'ESRCH' });
    if (signal === 0) return true;
    if (process.listenerCount(String(signal)) > 0) {
      own.post(() => Reflect.apply(emit, process, [signal, signal]));
      return true;
    }
    called(`process.kill(process.pid, '${signal}')`);
    return kill.call(process, pid, 'SIGKILL');
  });
  // Node's loop runs empty whenever the application waits for the simulation.
  patches.set(process, 'emit', (...args: unknown[]): unknown =>
    args[0] === 'beforeExit' ? own.loop.turn() : Reflect.apply(emit, process, args),
  );
  own.loop.onEmpty = {
    beforeExit: () => Reflect.apply(emit, process, ['beforeExit', process.exitCode ?? 0]),
    exit: () => exit.call(process),
  };
}
