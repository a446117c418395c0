/**
 * How long the checks may wait after a run's workload. The time limits of a local soak and of its
 * workflow follow from these, so that no limit ends a seed before a check has decided.
 */
import { SECOND_US } from '../../base/time-units.ts';
import { SEARCH_LIVENESS_US } from '../../cases/memory/search-profile.ts';
import { LONGEST_REPAIR_US } from '../../checker/healing/repairs.ts';
import { LASTING_US } from '../../checker/recovery/periods.ts';

/** A collapse may begin late, and be interrupted. */
export const LONGEST_FINAL_LOAD_US: number = 2 * LASTING_US;

/** Longer than the time limit of a statement and that of its KILL. */
export const MAX_SUPERVISION_US: number = 240 * SECOND_US;

/** For each step of the data audit: several times a lock's TTL, and the time of an election. */
export const AUDIT_PATIENCE_US: number = 120 * SECOND_US;

/**
 * After a restart, a store may report that it is busy for up to 5 min, and PD then gives it no
 * leader. Source: `check_store_is_busy_on_apply` in TiKV's `raftstore/src/store/fsm/store.rs`.
 */
export const LEADER_PATIENCE_US: number = 300 * SECOND_US + AUDIT_PATIENCE_US;

/** In the order of a run. An audit ends at its first failure, so only its longest wait counts. */
export const FINAL_WAITS_US: number =
  LONGEST_FINAL_LOAD_US +
  SEARCH_LIVENESS_US +
  MAX_SUPERVISION_US +
  LONGEST_REPAIR_US +
  LEADER_PATIENCE_US;
