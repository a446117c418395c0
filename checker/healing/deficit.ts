import { SECOND_US } from '../../base/time-units.ts';
import type { Evidence } from '../../rules/evidence.ts';
import type { Message } from '../../rules/message.ts';

/** A new PD leader may prepare for 5 min, and a restarted store may be busy for as long. */
export const START_US = 330 * SECOND_US;

/** An operator that copies a region may run for about 15 min, and then be tried again. */
export const OPERATORS_US = 1800 * SECOND_US;

/** Something that PD's own rules require it to change. */
export interface Deficit {
  /** It has ended once a snapshot has no deficit with this identity. */
  readonly identity: unknown;
  /** If present, it has also ended once this is higher than in the previous snapshot. */
  readonly peers?: number;
  /** How long it may last while nothing holds PD up. */
  readonly boundUs: number;
  /** Until which age of the deficit PD's present obstacle is an excuse; 0 without one. */
  readonly excusedUs: number;
  /** Changes while PD works on other stores first. */
  readonly progress?: string;
  /** A sentence, to which its duration is appended. */
  readonly message: Message;
  readonly facts: Pick<Evidence, 'expected' | 'nodes' | 'region'>;
}

/** What one rule finds in a snapshot. */
export interface HealingState {
  readonly deficits: readonly Deficit[];
  readonly examined: number;
  readonly skipped: number;
  /** Why the rule does not apply at all. */
  readonly whyExempt?: string;
}
