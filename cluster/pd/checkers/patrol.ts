import type { RegionHeartbeat } from '../heartbeat.ts';
import { isInJointState } from '../inventory/region-view.ts';
import { operatorAlong, routeOutOfJoint, unlessRefused } from '../operators/create-operator.ts';
import { OperatorKind, Priority, type RegionOperator } from '../operators/operator.ts';
import { BUSY_INTERVAL_US, longerIntervalUs } from '../schedule-config.ts';
import type { ScheduleContext } from '../schedule-context.ts';
import { MergeChecker } from './merge-checker.ts';
import { checkReplicas } from './replica-checker.ts';

/**
 * A batch ends early after this many repairs, because each may use ids, and PD's pool is limited.
 */
const MAX_REPAIRS = 16;
const BATCH = 128;

/**
 * Scans all regions in key order, 128 every 10 ms, and runs the checkers on each that has no
 * operator. Real PD scans without pause. Here a pass that starts no operator is followed by a pause
 * that grows like a scheduler's interval, up to 5 s, so that an idle cluster costs almost nothing.
 * Source: PD `coordinator.patrolRegions`, `checker.Controller`.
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

  /** Checks the next batch, if it is due. */
  tick(context: ScheduleContext): void {
    const { nowUs, cluster } = context;
    if (this.nextDueUs > nowUs) return;
    const batch = cluster.scanRegions(this.nextKey, BATCH);
    let repairs = 0;
    let visited = 0;
    for (const region of batch) {
      visited++;
      if (this.visit(context, region) && ++repairs >= MAX_REPAIRS) break;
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

  /** Whether the region needs an operator, even if none can be started now. */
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
 * Leaves joint states that no operator will end, because it was cancelled halfway or PD's leader
 * changed. In a joint state every decision needs two majorities, so a region should not stay in it.
 * A leader that is being demoted transfers its leadership first. Source: PD
 * `checker/joint_state_checker.go`.
 */
function checkJointState(
  context: ScheduleContext,
  region: RegionHeartbeat,
): readonly RegionOperator[] {
  if (!isInJointState(region)) return [];
  const description = 'leave-joint-state';
  const purpose = { description, kind: OperatorKind.region, priority: Priority.high };
  return unlessRefused(operatorAlong(context, purpose, region, routeOutOfJoint(context, region)));
}
