import { snapshot } from '../link/snapshot.ts';
import type { Patches } from '../node/patches.ts';
import type { OwnProcess } from './own-process.ts';

/** Hides the real process, whose id and host name would differ from run to run. */
export function interceptIdentity(patches: Patches, own: OwnProcess): void {
  const { name, pid } = own.identity;
  patches.set(process, 'pid', pid);
  patches.set(process, 'ppid', 1);
  patches.set(process.getBuiltinModule('node:os'), 'hostname', () => name);
  // V8 cannot clone a proxy, which is how an argument from the definition arrives.
  patches.intercept(globalThis, 'structuredClone', ({ args: [value, ...options], real }) =>
    real([snapshot(value, (part) => own.membrane.isRemote(part)), ...options]),
  );
}
