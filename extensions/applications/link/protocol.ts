/** The messages between the simulator and the child process of an instance. */
import type { Kernel, RequestId, SocketEvents } from '../node/kernel.ts';
import type { Identity } from '../node/node-process.ts';
import type { Encoded } from './encoded.ts';
import type { MembraneMethods } from './membrane.ts';

/** The child's descriptor of the link. */
export const LINK_DESCRIPTOR = 3;
/** The environment variable that holds the child's `ChildSettings`. */
export const SETTINGS_VARIABLE = 'WAVETANK_PROCESS';

export interface ChildSettings {
  readonly identity: Identity;
  /** Of its random streams. */
  readonly seed: string;
  /** Whether it runs a command, and so exits when nothing is left to do. */
  readonly isCommand: boolean;
  readonly hasTypeScript: boolean;
}

/** The value with which a child hands over when it has nothing to do. */
export interface Idle {
  /** Time of its next timer. */
  readonly wakeUs: number | undefined;
}

export interface ChildMethods extends MembraneMethods {
  setTime(nowUs: number): void;
  socket(event: keyof SocketEvents, args: readonly unknown[]): void;
  /** Returns a function that imports a file. */
  importer(): Encoded;
  /** Size of the JavaScript that it has loaded. */
  codeBytes(): number;
}

export interface ParentMethods extends MembraneMethods {
  kernel(call: keyof Kernel, args: readonly unknown[]): void;
  /** Sent just before it exits. @param cause a clause: `called process.exit(1), at main.js:3:9` */
  exiting(cause: string, request: RequestId | undefined): void;
}
