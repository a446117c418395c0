import type { RegionHeartbeat } from '../heartbeat.ts';
import { isInJointState } from '../inventory/region-view.ts';
import { operatorAlong, routeOutOfJoint, unlessRefused } from '../operators/create-operator.ts';
import { type Operator, OperatorKind, Priority } from '../operators/operator.ts';
import { BUSY_INTERVAL_US, longerIntervalUs } from '../schedule-config.ts';
import type { ScheduleContext } from '../schedule-context.ts';
import { MergeChecker } from './merge-checker.ts';
import { checkReplicas } from './replica-checker.ts';

/**
 * Findings after which a batch ends early. Each may take a few ids, and PD has a limited number at
 * hand.
 */
const MOST_FINDINGS = 16;
const BATCH = 128;

/**
 * Goes round all regions in order of keys, 128 every 10 ms, and asks the checkers about each that
 * has no operator. PD goes round without pause; here, a round in which nothing was begun is
 * followed by a rest that grows as a scheduler's interval does, to 5 s at most, so that a cluster
 * at rest costs next to nothing. Source: PD `coordinator.patrolRegions`, `checker.Controller`.
 */
export class Patrol {
  readonly merges: MergeChecker;
  nextDueUs: number;
  private nextKey = '';
  private restUs = BUSY_INTERVAL_US;
  private begun = false;

  constructor(nowUs: number) {
    this.merges = new MergeChecker(nowUs);
    this.nextDueUs = nowUs + BUSY_INTERVAL_US;
  }

  /** Looks at the next batch, if it is time. */
  tick(context: ScheduleContext): void {
    const { nowUs, cluster } = context;
    if (this.nextDueUs > nowUs) return;
    const batch = cluster.scanRegions(this.nextKey, BATCH);
    let findings = 0;
    let visited = 0;
    for (const region of batch) {
      visited++;
      if (this.visit(context, region) && ++findings >= MOST_FINDINGS) break;
    }
    this.nextKey = batch[visited - 1]?.region.endKey ?? '';
    const isRoundOver = this.nextKey === '' || (visited === batch.length && visited < BATCH);
    if (isRoundOver) {
      this.restUs = this.begun ? BUSY_INTERVAL_US : longerIntervalUs(this.restUs);
      this.begun = false;
      this.nextKey = '';
    }
    this.nextDueUs = nowUs + (isRoundOver ? this.restUs : BUSY_INTERVAL_US);
  }

  /** Whether there was something to be done, be it possible now or not. */
  private visit(context: ScheduleContext, region: RegionHeartbeat): boolean {
    const { operators, nowUs } = context;
    if (operators.operatorOf(region.region.id) !== undefined) return false;
    let found = checkJointState(context, region);
    if (found.length === 0) found = checkReplicas(context, region);
    if (found.length === 0) found = this.merges.check(context, region);
    if (found.length === 0) return false;
    const isPossible = operators.limitObstacle(found, nowUs) === undefined;
    if (isPossible && operators.addWaiting(found, nowUs) > 0) this.begun = true;
    return true;
  }
}

/**
 * Ends joint states that no operator is going to end: one was cancelled half-way, or the leader of
 * PD changed. In a joint state every decision needs two majorities, so a region should not stay in
 * it. A leader that is being demoted hands over first. Source: PD `checker/joint_state_checker.go`.
 */
function checkJointState(context: ScheduleContext, region: RegionHeartbeat): readonly Operator[] {
  if (!isInJointState(region)) return [];
  const description = 'leave-joint-state';
  const purpose = { description, kind: OperatorKind.region, priority: Priority.high };
  return unlessRefused(operatorAlong(context, purpose, region, routeOutOfJoint(context, region)));
}
