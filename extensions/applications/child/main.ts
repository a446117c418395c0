/**
 * The preload of an instance's child process. It replaces Node's clocks, timers, randomness and
 * sockets, and then leaves the application to Node's own module loader.
 */

import { syncBuiltinESMExports } from 'node:module';
import { readFrom, writeTo } from '../link/descriptor.ts';
import type { Pipe } from '../link/link.ts';
import { type ChildSettings, LINK_DESCRIPTOR, SETTINGS_VARIABLE } from '../link/protocol.ts';
import { snapshot } from '../link/snapshot.ts';
import { interceptGlobals, interceptModules, timerHook } from '../node/intercept.ts';
import { Patches } from '../node/patches.ts';
import { ownAllCode } from '../node/scope.ts';
import { hookImports, hookRequire } from '../typescript/hooks.ts';
import { interceptExit } from './exit.ts';
import { interceptLogTransports } from './log-transports.ts';
import { OwnProcess } from './own-process.ts';

const kill = process.kill.bind(process, process.pid, 'SIGKILL');

const pipe: Pipe = {
  write: (bytes) => writeTo(LINK_DESCRIPTOR, bytes),
  // If the simulator has gone, nothing of the application may run any more.
  read: () => readFrom(LINK_DESCRIPTOR) ?? (kill() as never),
};

function start(settings: ChildSettings): void {
  const own = new OwnProcess(settings, pipe);
  const patches = new Patches();
  hookRequire();
  if (settings.hasTypeScript) hookImports();
  interceptModules(patches);
  interceptGlobals(patches, globalThis);
  interceptIdentity(patches, own);
  interceptExit(patches, own);
  interceptLogTransports(patches);
  syncBuiltinESMExports();
  ownAllCode(own);
  timerHook().enable();
  own.link.handOver();
}

const settings = process.env[SETTINGS_VARIABLE];
// Node also runs a preload in the thread of its module hooks, which starts after this.
delete process.env[SETTINGS_VARIABLE];
if (settings !== undefined) start(JSON.parse(settings));

/** Hides the real process, whose id and host name would differ from run to run. */
function interceptIdentity(patches: Patches, own: OwnProcess): void {
  const { name, pid } = own.identity;
  patches.set(process, 'pid', pid);
  patches.set(process, 'ppid', 1);
  patches.set(process.getBuiltinModule('node:os'), 'hostname', () => name);
  // V8 cannot clone a proxy, which is how an argument from the definition arrives.
  patches.intercept(globalThis, 'structuredClone', ({ args: [value, ...options], real }) =>
    real([snapshot(value, (part) => own.membrane.isRemote(part)), ...options]),
  );
}
