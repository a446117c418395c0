import type { ActivePoint, Call, Handler, Process } from '../sim/index.ts';
import { disruptionBy, FAULT_POINT_NAMES, type FaultPointName } from './fault-points.ts';

/**
 * A transport neither repeats nor silently drops a call, so a caller whose request is `late` or
 * whose response is lost sees its connection reset. Only one-way messages vanish or come twice.
 */
type Action = 'delay' | 'late' | 'delay-response' | 'lose-response' | 'drop' | 'duplicate';

type TypeIn<Name> = Name extends `${infer Component}.${infer Message}.${Action}`
  ? `${Component}.${Message}`
  : never;

/** A type of message that has fault points, such as `txn.prewrite`. */
export type MessageType = TypeIn<FaultPointName>;

/** Classifies what a node receives; undefined for messages without a fault point. */
export interface MessageTypes {
  ofRequest(request: unknown): MessageType | undefined;
  ofMessage(message: unknown): MessageType | undefined;
  /** The region of a request or of a message, if it has one. */
  regionOf?(received: unknown): number | undefined;
  /** The messages of a batch, each in a batch of its own. */
  split?(message: unknown): readonly unknown[];
}

const POINTS_OF = new Map<string, (readonly [FaultPointName, Action])[]>();
for (const name of FAULT_POINT_NAMES) {
  const [component, message, action] = name.split('.');
  if (action === undefined) continue;
  const type = `${component}.${message}`;
  POINTS_OF.set(type, [...(POINTS_OF.get(type) ?? []), [name, action as Action]]);
}

/** Applies the fault points of messages in front of a node's handler. */
export class DisturbedHandler implements Handler {
  constructor(
    private readonly process: Process,
    private readonly handler: Required<Handler>,
    private readonly types: MessageTypes,
  ) {}

  onCall(call: Call): void {
    if (this.process.world.points.isAnyOn) this.disturbCall(call);
    else this.handler.onCall(call);
  }

  onMessage(from: number, message: unknown): void {
    if (!this.process.world.points.isAnyOn) this.handler.onMessage(from, message);
    else for (const one of this.types.split?.(message) ?? [message]) this.disturbMessage(from, one);
  }

  private disturbCall(call: Call): void {
    const { process, handler } = this;
    const fired = this.pass(this.types.ofRequest(call.request), call.request);
    if (fired === undefined) {
      handler.onCall(call);
      return;
    }
    const { point, action } = fired;
    call.disruption = disruptionBy(process.world, point.fault.point);
    const reset = (): void => process.world.network.refuse(call);
    if (action === 'late') reset();
    if (action === 'late' || action === 'delay') {
      point.postpone(process, () => handler.onCall(call));
      return;
    }
    call.onResponse = action === 'lose-response' ? reset : (send) => point.postpone(process, send);
    handler.onCall(call);
  }

  private disturbMessage(from: number, message: unknown): void {
    const { process, handler } = this;
    const fired = this.pass(this.types.ofMessage(message), message);
    if (fired === undefined || fired.action === 'duplicate') handler.onMessage(from, message);
    if (fired === undefined || fired.action === 'drop') return;
    fired.point.postpone(process, () => handler.onMessage(from, message));
  }

  /** The first point of a message type that fires. */
  private pass(
    type: MessageType | undefined,
    received: unknown,
  ): { point: ActivePoint; action: Action } | undefined {
    if (type === undefined) return undefined;
    for (const [name, action] of POINTS_OF.get(type) ?? []) {
      const point = this.process.world.points.pass(name, this.types.regionOf?.(received));
      if (point !== undefined) return { point, action };
    }
    return undefined;
  }
}
