/** The messages between the simulator and the thread that owns its child processes. */
import type { MessagePort } from 'node:worker_threads';

/** The simulation gives up on a child that stays busy for this long; wall ms. */
export const PATIENCE_MS = 180_000;

/** Indexes of `SupervisorData.shared`. */
export const SLOTS = {
  /** Counts the messages of the supervisor. */
  messages: 0,
  /** Counts the reads of the simulator. */
  reads: 1,
  /** The child that the simulator is waiting for, or 0. */
  awaitedChild: 2,
} as const;

export interface SupervisorData {
  readonly port: MessagePort;
  readonly shared: Int32Array;
}

/** The start of a Node process. */
export interface Launch {
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  /** Descriptor of the file that takes both of its streams. */
  readonly output: number;
}

export interface ChildExit {
  /** A clause: `exited with code 1`. */
  readonly ending: string;
  readonly code?: number;
  /** Whether it was ended because it stayed busy. */
  readonly isStuck?: true;
}

export type ToSupervisor = { readonly child: number } & (
  | { readonly launch: Launch }
  | { readonly bytes: Uint8Array }
  | { readonly kill: true }
);

/** A child's first message has the descriptor of its link. Without one, its bytes follow. */
export type FromSupervisor = { readonly child: number } & (
  | { readonly descriptor: number | undefined }
  | { readonly bytes: Uint8Array }
  | ChildExit
);
