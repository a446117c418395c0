import type { Call, RpcError } from './rpc.ts';
import type { Task } from './task.ts';

/**
 * Observes the traffic of a world without affecting it. Only the replay of a failure has one, so
 * other runs pay one comparison per call.
 */
export interface Tap {
  /** A task is about to start. */
  spawned(task: Task): void;
  /** The four steps of a call: sent, handed to its server, answered, and ended at the caller. */
  called(call: Call): void;
  accepted(call: Call): void;
  responded(call: Call, reply: unknown): void;
  finished(call: Call, reply: unknown, error: RpcError | undefined): void;
  /** A one-way message may be received never, once or twice. */
  sent(from: number, to: number, message: unknown): void;
  received(message: unknown): void;
}
