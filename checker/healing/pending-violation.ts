import { SECOND_US } from '../../base/time-units.ts';
import type { StatedViolation } from '../../rules/violation.ts';

/** A new PD leader may prepare for 5 min, and a restarted store may be busy for as long. */
export const START_US = 330 * SECOND_US;

/** An operator that copies a region may run for about 15 min, and then be tried again. */
export const OPERATORS_US = 1800 * SECOND_US;

/**
 * A state that PD's own rules require it to change. It counts as a violation once it outlasts its
 * bound, and its duration is then appended to the message.
 */
export interface PendingViolation extends Pick<StatedViolation, 'message'> {
  readonly evidence: Omit<StatedViolation['evidence'], 'observed'>;
  /** It has ended once a snapshot has none with this identity. */
  readonly identity: unknown;
  /** If present, it has also ended once this is higher than in the previous snapshot. */
  readonly peers?: number;
  /** How long it may last while nothing holds PD up. */
  readonly boundUs: number;
  /** While something holds PD up, the bound starts only once the state is this old; else 0. */
  readonly excusedUs: number;
  /** Changes while PD works on other stores first. */
  readonly progress?: string;
}

/** What one rule finds in a snapshot. */
export interface HealingState {
  readonly pending: readonly PendingViolation[];
  readonly examined: number;
  readonly skipped: number;
  /** Why the rule does not apply at all. */
  readonly whyExempt?: string;
}
