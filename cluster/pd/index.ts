/**
 * # PD, the placement driver
 *
 * PD provides two things that distributed transactions need: the single source of timestamps, and
 * the location of each region.
 *
 * **The clock.** A timestamp is `physical ms × 2^18 + logical`. Only the leader issues them, and
 * only from a window whose upper bound was first persisted in etcd (`tso.ts`). A new leader starts
 * above that bound, so timestamps never repeat, whenever a member dies. If the leader's wall clock
 * goes back, the physical part stays constant while the logical part keeps counting; if it jumps
 * forward, the oracle follows and never goes back.
 *
 * **The leader** holds a 3 s lease on a key in etcd, and only the member that leads etcd campaigns
 * for it (`member.ts`). etcd is a Raft group of the members (`etcd.ts`) with a few keys
 * (`etcd-state.ts`). When a leader dies, etcd holds an election (3 to 6 s), its new leader waits
 * for the old lease to expire (3 s more), and the new PD leader persists a window before it serves.
 *
 * **Regions** are known from heartbeats (`heartbeat.ts`). The leader stores them on disk and syncs
 * them to the other members (`region-tree.ts`), so that a successor can route requests at once.
 *
 * **Scheduling.** A scheduler creates an operator, which is a list of steps. Each heartbeat of the
 * region's leader is answered with the next step, until the operator finishes or the region changes
 * in another way.
 */
export { Coordinator } from './coordinator.ts';
export { EtcdStorage } from './etcd.ts';
export type { RegionHeartbeat } from './heartbeat.ts';
export { RegionStorage } from './inventory/region-tree.ts';
export { PdMember } from './member.ts';
export type { PdReply, PdRequest, RegionRoute } from './request.ts';
export { type ScheduleConfig, scheduleConfig } from './schedule-config.ts';
