import { SECOND_US } from '../../base/time-units.ts';
import type { AppliedFault, FaultRecord, PlannedFault } from '../faults/fault.ts';
import { countsAsFault, FAULT_KINDS, isMild } from '../faults/fault-kinds.ts';
import { isAimed, REGION_LEADER } from '../faults/trigger-events.ts';
import type { FaultPlan } from '../plan/plan.ts';
import { pairOf } from '../sequences.ts';
import { stepNameOf } from '../step-name.ts';
import type { ArmedFault, FaultSite } from './index.ts';
import { Triggers } from './triggers.ts';

/** Interval between attempts to inject or heal a fault. */
const RETRY_US = SECOND_US;
/** Timeout of a heal. It is long because a store that leaves must be drained first. */
const HEAL_TIMEOUT_US = 600 * SECOND_US;
/** How long after its planned end a queued fault may still begin. */
const QUEUE_TIMEOUT_US = 1800 * SECOND_US;

/** Polling interval for an effect that takes a moment to show. */
const POLL_US = SECOND_US / 20;

/** Time that a cluster may take to recover from a fault. */
const RECOVERY_US = 60 * SECOND_US;

interface FaultState {
  readonly planned: PlannedFault;
  /** The planned target, with `there` replaced by the node of the awaited event. */
  target: string;
  /** A key of the region of that event. */
  key: string | undefined;
  /**
   * `trying`: it is due, but the injection has been refused so far. `ending`: its time is over, but
   * it is not healed yet, or another fault maintains the same state.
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
  whyIdle?: string | undefined;
  /** The time inside the work that it has waited for. */
  landedUs?: number;
  reportHeal?: (() => void) | undefined;
}

/**
 * Executes a plan, and verifies the state of the cluster after each injection and each heal. A
 * fault without effect means that the run tested less than it claims, and an unhealed one would be
 * blamed on the database, so every fault leaves a record.
 */
export class Injector {
  private readonly faults: FaultState[] = [];
  private readonly triggers: Triggers;
  private readonly actedPairs = new Set<string>();
  /** Those that are running or ending, in the order in which they began. */
  private readonly active = new Set<FaultState>();
  /** The queued faults that are due and not over. Only the first may be injected. */
  private readonly queue = new Set<FaultState>();
  /** Learns of each injected fault, and returns the function that learns of its heal. */
  onInjected: ((fault: AppliedFault) => () => void) | undefined = undefined;
  /** The faults that have ended, and that `countsAsFault`. */
  acted = 0;
  begun = 0;
  /** When the last fault that took effect ended. */
  private lastEndedUs = Number.NEGATIVE_INFINITY;

  /**
   * Schedules every fault of the plan, whose times count from `startUs`.
   *
   * @param log receives a line when a fault begins and when it ends
   */
  constructor(
    private readonly site: FaultSite,
    plan: FaultPlan,
    private readonly startUs: number,
    private readonly log: (event: string) => void = () => {},
  ) {
    this.triggers = new Triggers(site, startUs);
    this.extend(plan.faults);
  }

  /** Every fault that was planned, including those added since the start. */
  get plan(): FaultPlan {
    return { faults: this.faults.map(({ planned }) => planned) };
  }

  get planned(): number {
    return this.faults.length;
  }

  /**
   * Adds faults that are not due yet. One that waits for an event counts its occurrences from now,
   * and the plan gets the number that counts from the start.
   */
  extend(faults: readonly PlannedFault[]): void {
    for (const given of faults) {
      const fault = initialState(this.countedFromStart(given));
      this.faults.push(fault);
      this.scheduleOrWait(fault);
    }
  }

  /** Describes the first fault that could not be healed, once there is one. */
  get healFailure(): string | undefined {
    const fault = this.faults.find(
      ({ stage, armed, healed }) => stage === 'over' && armed && !healed,
    );
    return fault && `${fault.planned.fault} could not be healed: ${fault.note}`;
  }

  /** The events and the faults that have followed them, and have acted and ended. */
  get pairs(): string[] {
    return [...this.actedPairs];
  }

  get running(): number {
    return this.active.size;
  }

  /** The faults that are running or ending, in the order in which they began. */
  activeRecords(): FaultRecord[] {
    return [...this.active].map((fault) => recordOf(fault));
  }

  /** Ends every active fault, and cancels those that have not begun. */
  healAll(): void {
    const begun = this.faults.filter(({ stage }) => stage !== 'waiting');
    for (const fault of this.faults) if (fault.stage === 'waiting') fault.stage = 'over';
    for (const fault of begun) this.end(fault);
  }

  /**
   * The record of every fault that began, in order of the plan.
   *
   * @param nowUs the end that an active fault gets; by default its start
   */
  records(nowUs?: number): FaultRecord[] {
    return this.faults.filter((fault) => fault.atUs >= 0).map((fault) => recordOf(fault, nowUs));
  }

  private countedFromStart(fault: PlannedFault): PlannedFault {
    const { after } = fault;
    if (after === undefined || after.fromUs !== undefined) return fault;
    return { ...fault, after: { ...after, nth: after.nth + this.triggers.countOf(after.event) } };
  }

  private schedule(fault: FaultState, fromUs: number): void {
    this.site.at(fromUs + fault.planned.atUs, () => this.begin(fault));
    const waitUs = isQueued(fault) ? QUEUE_TIMEOUT_US : 0;
    this.site.at(fromUs + fault.planned.untilUs + waitUs, () => this.end(fault));
  }

  private scheduleOrWait(fault: FaultState): void {
    const { planned } = fault;
    if (planned.after !== undefined) {
      this.triggers.after(planned.after, (place) => {
        if (isAimed(fault.target)) {
          fault.key = place.key;
          fault.target = fault.target === REGION_LEADER ? place.regionLeader : place.node;
        }
        this.schedule(fault, this.site.nowUs());
      });
    } else if (planned.during !== undefined && this.site.watch !== undefined) {
      this.triggers.during(planned.during, planned, (atUs, hasLanded) => {
        if (hasLanded) fault.landedUs = atUs;
        this.schedule(fault, atUs - planned.atUs);
      });
    } else this.schedule(fault, this.startUs);
  }

  /** Counts events from now on, for the faults that are added later. */
  watchEvents(): void {
    this.triggers.watch();
  }

  private begin(fault: FaultState): void {
    if (fault.stage !== 'waiting') return;
    fault.stage = 'trying';
    this.begun++;
    if (isQueued(fault)) this.queue.add(fault);
    fault.atUs = this.site.nowUs();
    this.tryToInject(fault);
  }

  private tryToInject(fault: FaultState): void {
    if (fault.stage !== 'trying') return;
    const refusal = this.inject(fault);
    if (refusal === undefined) {
      fault.stage = 'running';
      this.active.add(fault);
      this.reportDisturbed(fault);
      this.log(`${fault.planned.fault} of ${fault.armed?.hit} begins`);
      if (isQueued(fault)) this.end(fault);
      return;
    }
    fault.note = refusal;
    fault.crowdedOut = this.hasRecentFault();
    this.site.at(this.site.nowUs() + RETRY_US, () => this.tryToInject(fault));
  }

  /** Whether a fault is active, or ended recently. */
  private hasRecentFault(): boolean {
    return this.active.size > 0 || this.lastEndedUs >= this.site.nowUs() - RECOVERY_US;
  }

  /** Injects a fault and verifies its effect, or returns why that is not possible now. */
  private inject(fault: FaultState): string | undefined {
    const [first] = this.queue;
    if (isQueued(fault) && fault !== first)
      return `an earlier ${fault.planned.fault} had not ended`;
    const planned = { ...fault.planned, target: fault.target };
    const { target, nemesis, after, atUs } = planned;
    const from = after?.fromUs === undefined ? '' : ` from ${after.fromUs}`;
    const event = after === undefined ? '' : `${after.event} ${after.nth}${from} + `;
    const armed = this.site.arm(
      planned,
      `${nemesis}/${planned.fault}/${target}@${event}${atUs}`,
      fault.key,
    );
    if (typeof armed === 'string') return armed;
    // The heal of that fault is in progress, and would also undo this one.
    if (this.sharing(armed, 'ending').length > 0 && !this.isMaintainedByOther(armed)) {
      return 'the previous fault has not been healed yet';
    }
    const already = armed.isActive();
    if (already && !this.isMaintainedByOther(armed)) {
      fault.note = `${armed.hit} was already in that state`;
    } else {
      const refusal = already ? undefined : armed.inject();
      if (refusal !== undefined) return refusal;
      this.verify(fault, armed, this.site.nowUs() + this.site.settleUs);
    }
    fault.armed = armed;
    fault.reportHeal = this.onInjected?.({ ...planned, hit: armed.hit, isMild: !disturbs(fault) });
    fault.crowdedOut = already && !fault.tookEffect && this.hasRecentFault();
    fault.atUs = this.site.nowUs();
    return undefined;
  }

  /** Verifies that a fault is active, polling until `settledUs` because some take a moment. */
  private verify(fault: FaultState, armed: ArmedFault, settledUs: number): void {
    fault.tookEffect = armed.isActive();
    if (fault.tookEffect && fault.stage === 'ending') noteEffect(fault);
    fault.note = fault.tookEffect ? '' : `${armed.hit} showed no effect${troubleSuffix(armed)}`;
    const nowUs = this.site.nowUs();
    if (fault.tookEffect || nowUs >= settledUs) return;
    this.site.at(nowUs + POLL_US, () => {
      // The heal may have seen the effect meanwhile, and has then undone it.
      if (fault.stage !== 'over' && !fault.tookEffect) this.verify(fault, armed, settledUs);
    });
  }

  private end(fault: FaultState): void {
    if (fault.stage === 'trying') {
      fault.stage = 'over';
      fault.untilUs = this.site.nowUs();
      fault.healed = true;
      this.queue.delete(fault);
    } else if (fault.stage === 'running') {
      fault.stage = 'ending';
      noteEffect(fault);
      const pair = pairOf(fault.planned);
      const hasActed = fault.tookEffect && fault.whyIdle === undefined;
      if (pair !== undefined && hasActed) this.actedPairs.add(pair);
      this.heal(fault, this.site.nowUs() + HEAL_TIMEOUT_US);
    }
  }

  /** Heals a fault, together with those that ended earlier and share its state. */
  private heal(fault: FaultState, timeoutAtUs: number): void {
    const { armed } = fault;
    if (fault.stage !== 'ending' || armed === undefined || this.isMaintainedByOther(armed)) return;
    // On real servers the effect may have appeared since the last poll.
    if (!fault.tookEffect && this.site.settleUs > 0) this.verify(fault, armed, 0);
    if (!armed.isOver()) armed.heal();
    const nowUs = this.site.nowUs();
    if (armed.isOver()) {
      for (const other of this.sharing(armed, 'ending')) this.close(other, true);
      this.close(fault, true);
      return;
    }
    // A running fault can block the heal (a scale-in needs PD), so it restarts the timeout.
    const isBlocked = [...this.active].some(({ stage }) => stage === 'running');
    const deadlineUs = isBlocked || armed.hasOwnTimeout ? nowUs + HEAL_TIMEOUT_US : timeoutAtUs;
    if (nowUs >= deadlineUs || armed.isHopeless?.()) this.close(fault, false);
    else this.site.at(nowUs + RETRY_US, () => this.heal(fault, deadlineUs));
  }

  private close(fault: FaultState, healed: boolean): void {
    if (fault.stage === 'over') return;
    fault.stage = 'over';
    this.active.delete(fault);
    this.queue.delete(fault);
    this.reportDisturbed(fault);
    fault.untilUs = this.site.nowUs();
    if (fault.tookEffect) this.lastEndedUs = fault.untilUs;
    // It was injected so late that it ended before its effect could be polled again.
    const wasBrief = fault.untilUs - fault.atUs < Math.min(POLL_US, this.site.settleUs);
    const wasPrevented = fault.armed?.needsCluster && this.hasRecentFault();
    if (!fault.tookEffect && (wasBrief || wasPrevented)) fault.crowdedOut = true;
    // The servers may have finished their part only after its planned end.
    if (fault.armed?.needsCluster) noteEffect(fault);
    fault.healed = healed;
    if (healed) fault.reportHeal?.();
    if (countsAsFault(recordOf(fault))) this.acted++;
    if (!healed) fault.note = `${fault.armed?.hit} did not recover${troubleSuffix(fault.armed)}`;
    this.log(
      `${fault.planned.fault} of ${fault.armed?.hit} ${healed ? 'is over' : 'was not healed'}`,
    );
  }

  private reportDisturbed(changed: FaultState): void {
    if (!disturbs(changed)) return;
    this.site.disturbed?.([...this.active].some(disturbs));
  }

  /** Whether another running fault causes the same state. */
  private isMaintainedByOther(armed: ArmedFault): boolean {
    return this.sharing(armed, 'running').length > 0;
  }

  private sharing({ state }: ArmedFault, stage: FaultState['stage']): FaultState[] {
    if (state === undefined) return [];
    return [...this.active].filter(
      (fault) => fault.stage === stage && fault.armed?.state === state,
    );
  }
}

function noteEffect(fault: FaultState): void {
  fault.effect = fault.armed?.effect?.() ?? '';
  // A fault that was never seen in place has failed, unless it was refused.
  fault.whyIdle = fault.tookEffect ? fault.armed?.whyIdle?.() : fault.armed?.whyRefused?.();
}

function isQueued({ planned }: FaultState): boolean {
  return FAULT_KINDS[planned.fault].isQueued === true;
}

function disturbs({ planned: { fault, target } }: FaultState): boolean {
  return !isMild(fault, target);
}

function troubleSuffix(armed: ArmedFault | undefined): string {
  const trouble = armed?.trouble?.() ?? '';
  return trouble === '' ? '' : ` (${trouble})`;
}

function initialState(planned: PlannedFault): FaultState {
  return {
    planned,
    target: planned.target,
    key: undefined,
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

function recordOf(fault: FaultState, nowUs = fault.atUs): FaultRecord {
  const { nemesis, fault: kind, target, after, during } = fault.planned;
  const { atUs, tookEffect, crowdedOut, healed, effect, note } = fault;
  const hit = fault.armed?.hit ?? fault.target;
  // A fault that still runs (an interrupted run) has no end yet.
  const untilUs = fault.untilUs < 0 ? nowUs : fault.untilUs;
  const idle =
    fault.whyIdle !== undefined &&
    healed &&
    ({ tookEffect: false, wasIdle: true, note: fault.whyIdle } as const);
  // A refused injection is retried later, when the work is over.
  const landed = during && atUs - (fault.landedUs ?? -Infinity) < RETRY_US && { during };
  const seen = { ...landed, tookEffect, crowdedOut, healed, effect, note, ...idle };
  const step = stepNameOf(fault.planned);
  const origin = { nemesis, fault: kind, target, ...(after && { after }), ...(step && { step }) };
  return { ...origin, hit, atUs, untilUs, ...seen };
}
