import type { SimWorld } from '../sim/index.ts';
import type { Subject } from '../sim/points.ts';
import type { FaultPointName } from './fault-points.ts';
import type { RarePath } from './rare-paths.ts';

/** A step of normal operation, which the cluster's observer reports. */
export type TriggerStep =
  | 'leader'
  | 'split'
  | 'merge'
  | 'members'
  | 'lock'
  | 'prewrite'
  | 'commit'
  | 'pd-leader';

/** The start of a wait or of a retry. They are too common for rare paths. */
export type Suspension =
  | 'lock-wait'
  | 'quorum-read'
  | 'retry'
  | 'gc-round'
  | 'pd-campaign'
  | 'pd-renewal'
  | 'pd-save-window'
  | 'pd-save-ids'
  | 'pd-tso-wait'
  | 'pd-operator';

/** The start of work on a TiDB node that a fault can be timed to hit. */
export type WorkStart = 'commit-start' | 'spill-write';

/** An event that a fault can wait for: also a rare path, or a fault point that fires. */
export type TriggerEvent = TriggerStep | Suspension | WorkStart | RarePath | FaultPointName;

export type TriggerListener = (event: TriggerEvent, node: number, subject?: Subject) => void;

/** Marks the start of a wait or of a retry. It does not change the trace. */
export function suspend(
  { points }: SimWorld,
  event: Suspension | WorkStart,
  subject?: Subject,
): void {
  points.onEvent(event, subject);
}
