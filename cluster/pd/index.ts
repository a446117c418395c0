/**
 * # PD, the placement driver
 *
 * PD provides two things that distributed transactions need: the single source of timestamps, and
 * the location of each region.
 *
 * **The timestamp oracle (TSO).** A timestamp is `physical ms × 2^18 + logical`. Only PD's leader
 * issues timestamps, and only below an upper bound that it has first persisted in etcd (`tso.ts`).
 * A new leader starts above that bound, so no timestamp is issued twice, no matter when a member
 * dies. If the leader's wall clock goes back, the physical part stays constant while the logical
 * part keeps counting. If the clock jumps forward, the physical part follows, and does not go back
 * afterwards.
 *
 * **Leader election.** PD's members form the Raft group of an embedded etcd (`etcd.ts`), which
 * stores a few keys (`etcd-state.ts`). PD's leader is the member that holds a 3 s lease on the
 * leader key, and only etcd's own leader campaigns for that key (`member.ts`). When the leader
 * dies, etcd holds an election (3 to 6 s), and the winner waits for the old lease to expire (3 s
 * more). The new PD leader then persists a new upper bound before it issues timestamps.
 *
 * **Regions.** PD learns about each region from the heartbeats of the region's leader
 * (`heartbeat.ts`). PD's leader stores the regions on disk and syncs them to the other members
 * (`region-tree.ts`), so that the next PD leader can route requests at once.
 *
 * **Scheduling.** A scheduler creates an operator, which is a list of steps. PD responds to each
 * heartbeat of the region's leader with the operator's next step. That continues until the operator
 * has finished, or until something other than the operator changes the region.
 */
export { Coordinator } from './coordinator.ts';
export { EtcdStorage } from './etcd.ts';
export type { RegionHeartbeat } from './heartbeat.ts';
export { RegionStorage } from './inventory/region-tree.ts';
export { PdMember } from './member.ts';
export type { PdReply, PdRequest, RegionRoute } from './request.ts';
export { type ScheduleConfig, scheduleConfig } from './schedule-config.ts';
export { whyNoScheduler } from './schedulers/index.ts';
