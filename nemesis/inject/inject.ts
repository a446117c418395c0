import type { FaultRecord, PlannedFault } from '../fault.ts';
import { FAULT_KINDS } from '../fault-kinds.ts';
import type { Plan } from '../plan.ts';
import { SECOND_US } from '../round.ts';
import { THERE } from '../trigger-events.ts';
import type { ArmedFault, FaultSite } from './index.ts';

/** Time between two attempts to inject or heal a fault, … */
const AGAIN_US = SECOND_US;
/** … and the time for which healing is tried: a store that leaves has to be emptied first. */
const HEAL_PATIENCE_US = 600 * SECOND_US;

/** Time between two looks at an effect that takes a moment to show. */
const LOOK_US = SECOND_US / 20;

/** Time that a cluster may take to recover from a fault. */
const RECOVERY_US = 60 * SECOND_US;

interface Course {
  readonly planned: PlannedFault;
  /** As the plan has it, but for the node of the event that it waited for. */
  target: string;
  /**
   * `trying`: its time has come, but the cluster would not have it yet. `ending`: its time is over,
   * but it is not gone, or another fault keeps the same state up.
   */
  stage: 'waiting' | 'trying' | 'running' | 'ending' | 'over';
  armed: ArmedFault | undefined;
  atUs: number;
  untilUs: number;
  tookEffect: boolean;
  crowdedOut: boolean;
  healed: boolean;
  effect: string;
  note: string;
}

/**
 * Carries a plan out, and does not take the cluster's word for it: after each injection the cluster
 * is looked at again, and after each heal too. A fault that did not happen is a run that tested
 * less than it says, and one that was not healed would be blamed on the database, so every fault
 * leaves a record.
 */
export class Injector {
  private readonly courses: readonly Course[];
  /** Those that are running or ending, in the order in which they began. */
  private readonly active = new Set<Course>();
  private begunCount = 0;
  /** When a fault that took effect was last over. */
  private peaceSinceUs = Number.NEGATIVE_INFINITY;

  /**
   * Books every fault of the plan, whose times count from `startUs`.
   *
   * @param tell hears when a fault begins and when it is over, for people
   */
  constructor(
    private readonly site: FaultSite,
    plan: Plan,
    startUs: number,
    private readonly tell: (event: string) => void = () => {},
  ) {
    this.courses = plan.faults.map(newCourse);
    for (const course of this.courses) {
      if (course.planned.after === undefined) this.book(course, startUs);
    }
    this.lieInWait();
  }

  /** Describes the first fault that could not be healed, once there is one. */
  get healFailure(): string | undefined {
    const course = this.courses.find(
      ({ stage, armed, healed }) => stage === 'over' && armed && !healed,
    );
    return course && `${course.planned.fault} could not be healed (${course.note})`;
  }

  get running(): number {
    return this.active.size;
  }

  get begun(): number {
    return this.begunCount;
  }

  /** Ends every fault that runs now, and calls off those that have not begun. */
  healAll(): void {
    const begun = this.courses.filter(({ stage }) => stage !== 'waiting');
    for (const course of this.courses) if (course.stage === 'waiting') course.stage = 'over';
    for (const course of begun) this.end(course);
  }

  /** The record of every fault that began, in order of the plan. */
  records(): FaultRecord[] {
    return this.courses.filter((course) => course.atUs >= 0).map(recordOf);
  }

  private book(course: Course, fromUs: number): void {
    this.site.at(fromUs + course.planned.atUs, () => this.begin(course));
    this.site.at(fromUs + course.planned.untilUs, () => this.end(course));
  }

  /** Books the faults that wait for an event when it happens. */
  private lieInWait(): void {
    const waiting = this.courses.filter(({ planned }) => planned.after !== undefined);
    if (waiting.length === 0) return;
    const seen = new Map<string, number>();
    this.site.watch?.((event, node) => {
      const nth = (seen.get(event) ?? 0) + 1;
      seen.set(event, nth);
      for (const course of waiting) {
        const { after } = course.planned;
        if (after?.event !== event || after.nth !== nth) continue;
        if (course.target === THERE) course.target = node;
        this.book(course, this.site.nowUs());
      }
    });
  }

  private begin(course: Course): void {
    if (course.stage !== 'waiting') return;
    course.stage = 'trying';
    this.begunCount++;
    course.atUs = this.site.nowUs();
    this.tryToInject(course);
  }

  private tryToInject(course: Course): void {
    if (course.stage !== 'trying') return;
    const refusal = this.inject(course);
    if (refusal === undefined) {
      course.stage = 'running';
      this.active.add(course);
      this.tellDisturbed(course);
      this.tell(`${course.planned.fault} of ${course.armed?.hit} begins`);
      return;
    }
    course.note = refusal;
    course.crowdedOut = this.isTroubled();
    this.site.at(this.site.nowUs() + AGAIN_US, () => this.tryToInject(course));
  }

  /** Whether the cluster is under a fault, or has been of late. */
  private isTroubled(): boolean {
    return this.active.size > 0 || this.peaceSinceUs >= this.site.nowUs() - RECOVERY_US;
  }

  /** Injects a fault and looks whether it is in force; answers why it cannot be done now. */
  private inject(course: Course): string | undefined {
    const planned = { ...course.planned, target: course.target };
    const { fault, target, nemesis, after, atUs } = planned;
    const event = after === undefined ? '' : `${after.event} ${after.nth} + `;
    const armed = this.site.arm(planned, `${nemesis}/${fault}/${target}@${event}${atUs}`);
    if (typeof armed === 'string') return armed;
    // Its heal is under way, and would undo this fault too.
    if (this.sharing(armed, 'ending').length > 0 && !this.isKeptUp(armed)) {
      return 'the fault before it is not over yet';
    }
    const already = armed.inForce();
    if (already && !this.isKeptUp(armed, course)) {
      course.note = `${armed.hit} was under it already`;
    } else {
      const refusal = already ? undefined : armed.inject();
      if (refusal !== undefined) return refusal;
      this.look(course, armed, this.site.nowUs() + this.site.settleUs);
    }
    course.armed = armed;
    course.crowdedOut = already && !course.tookEffect && this.isTroubled();
    course.atUs = this.site.nowUs();
    return undefined;
  }

  /** Looks whether a fault is in force; again until `settledUs`, for some take a moment. */
  private look(course: Course, armed: ArmedFault, settledUs: number): void {
    course.tookEffect = armed.inForce();
    course.note = course.tookEffect ? '' : `${armed.hit} was not seen to be affected${told(armed)}`;
    const nowUs = this.site.nowUs();
    if (course.tookEffect || nowUs >= settledUs) return;
    this.site.at(nowUs + LOOK_US, () => {
      if (course.stage !== 'over') this.look(course, armed, settledUs);
    });
  }

  private end(course: Course): void {
    if (course.stage === 'trying') {
      course.stage = 'over';
      course.untilUs = this.site.nowUs();
      course.healed = true;
    } else if (course.stage === 'running') {
      course.stage = 'ending';
      course.effect = course.armed?.effect?.() ?? '';
      this.heal(course, this.site.nowUs() + HEAL_PATIENCE_US);
    }
  }

  /** Heals a fault, and with it those that ended before it and were only kept up by it. */
  private heal(course: Course, patientUntilUs: number): void {
    const { armed } = course;
    if (course.stage !== 'ending' || armed === undefined || this.isKeptUp(armed)) return;
    // On real servers the effect may have appeared since the last poll.
    if (!course.tookEffect && this.site.settleUs > 0) this.look(course, armed, 0);
    if (!armed.isOver()) armed.heal();
    const nowUs = this.site.nowUs();
    if (armed.isOver()) {
      for (const other of this.sharing(armed, 'ending')) this.close(other, true);
      this.close(course, true);
      return;
    }
    // A running fault can block the heal (a scale-in needs PD), so it restarts the timeout.
    const isBlocked = [...this.active].some(({ stage }) => stage === 'running');
    const deadlineUs = isBlocked ? nowUs + HEAL_PATIENCE_US : patientUntilUs;
    if (nowUs >= deadlineUs || armed.isHopeless?.()) this.close(course, false);
    else this.site.at(nowUs + AGAIN_US, () => this.heal(course, deadlineUs));
  }

  private close(course: Course, healed: boolean): void {
    if (course.stage === 'over') return;
    course.stage = 'over';
    this.active.delete(course);
    this.tellDisturbed(course);
    course.untilUs = this.site.nowUs();
    if (course.tookEffect) this.peaceSinceUs = course.untilUs;
    // One that could begin only when its time was nearly over: nobody has looked a second time.
    const wasBrief = course.untilUs - course.atUs < Math.min(LOOK_US, this.site.settleUs);
    if (!course.tookEffect && wasBrief) course.crowdedOut = true;
    course.healed = healed;
    if (!healed) course.note = `${course.armed?.hit} did not recover${told(course.armed)}`;
    this.tell(`${course.planned.fault} of ${course.armed?.hit} ${healed ? 'is over' : 'stays'}`);
  }

  private tellDisturbed(changed: Course): void {
    if (isMild(changed)) return;
    this.site.disturbed?.([...this.active].some((course) => !isMild(course)));
  }

  /** Whether another fault that runs now brings about the same state. */
  private isKeptUp(armed: ArmedFault, self?: Course): boolean {
    return this.sharing(armed, 'running').some((course) => course !== self);
  }

  private sharing({ state }: ArmedFault, stage: Course['stage']): Course[] {
    if (state === undefined) return [];
    return [...this.active].filter(
      (course) => course.stage === stage && course.armed?.state === state,
    );
  }
}

function isMild({ planned: { fault } }: Course): boolean {
  return FAULT_KINDS[fault].impact === 'mild';
}

function told(armed: ArmedFault | undefined): string {
  const trouble = armed?.trouble?.() ?? '';
  return trouble === '' ? '' : ` (${trouble})`;
}

function newCourse(planned: PlannedFault): Course {
  return {
    planned,
    target: planned.target,
    stage: 'waiting',
    armed: undefined,
    atUs: -1,
    untilUs: -1,
    tookEffect: false,
    crowdedOut: false,
    healed: false,
    effect: '',
    note: '',
  };
}

function recordOf(course: Course): FaultRecord {
  const { nemesis, fault, target, after } = course.planned;
  const { atUs, tookEffect, crowdedOut, healed, effect, note } = course;
  const hit = course.armed?.hit ?? course.target;
  // A fault that still runs (an interrupted run) has no end yet.
  const untilUs = course.untilUs < 0 ? atUs : course.untilUs;
  const seen = { tookEffect, crowdedOut, healed, effect, note };
  return { nemesis, fault, target, ...(after && { after }), hit, atUs, untilUs, ...seen };
}
