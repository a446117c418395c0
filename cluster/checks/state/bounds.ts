/**
 * How long the cluster may stay in a transient state while no fault is active. A state that is
 * stuck stays so forever, and only then is the time spent, so the bounds are generous multiples of
 * the protocol's timeouts.
 */
import { SECOND_US } from '../../../base/time-units.ts';

const MINUTE_US = 60 * SECOND_US;

/** Fifteen election timeouts of at most 20 s, or five region heartbeats of 60 s. */
export const ELECTION_BOUND_US = 5 * MINUTE_US;
export const HEARTBEAT_BOUND_US = 5 * MINUTE_US;

/**
 * An election, and the removal of stale peers that are in the way: each notices its removal after
 * 130 s without a leader. It is below the 10 min after which PD gives up on a new replica.
 */
export const RECOVERY_BOUND_US = 8 * MINUTE_US;

/** The oracle ticks every 50 ms, and may have to save its window again after a timeout of 3 s. */
export const TSO_BOUND_US = 15 * SECOND_US;

/** A client tries another member after each failed request, which takes at most 4 s. */
export const DISCOVERY_BOUND_US = 30 * SECOND_US;

/** PD checks an operator at least every 5.5 s. */
export const OPERATOR_GRACE_US = 15 * SECOND_US;

/** A new PD leader waits up to 5 min, and a step that copies a region may time out after 15 min. */
export const REPAIR_BOUND_US = 60 * MINUTE_US;
