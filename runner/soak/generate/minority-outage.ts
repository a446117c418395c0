import { SECOND_US } from '../../../base/time-units.ts';
import { pick, type Swarm } from '../swarm.ts';
import type { Generated, Streams } from './draws.ts';
import { getsLongWaits } from './faults.ts';

/** A store is twice as likely as PD's leader. */
const NEMESES = ['kill_tikv_1node_5min', 'kill_tikv_1node_5min', 'kill_pd_leader_5min'];

/** The fault begins after 10 s, and must last longer than the bound of 60 s. */
const RUN_TIME_US = 80 * SECOND_US;
/** A collapse must last for two minutes. */
const WITH_RECOVERY_US = 150 * SECOND_US;

/**
 * `progress.with-quorum` examines only a long outage without other faults, which the other seeds
 * never have.
 */
export function generateMinorityOutage(stream: Streams, swarm: Swarm): Generated | undefined {
  const { pins, nemeses, runTime } = swarm;
  if (getsLongWaits(stream, swarm)) return undefined;
  const rng = stream('minority-outage');
  const nemesis = pick(rng, NEMESES);
  const isAllowed =
    pins.nemeses === undefined && nemeses.includes(nemesis) && runTime.toUs >= RUN_TIME_US;
  if (!isAllowed || !rng.chance(1, 8)) return undefined;
  const runTimeUs = Math.max(runTime.fromUs, Math.min(runTime.toUs, WITH_RECOVERY_US));
  return { nemeses: [nemesis], pd: 3, runTimeUs };
}
