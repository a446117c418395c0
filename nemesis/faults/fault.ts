import type { FaultName, WorkInFlight } from './fault-kinds.ts';

/** An event that a fault waits for. */
export interface AwaitedEvent {
  /** Validated with the plan. As a union, it would draw the simulator into the library's types. */
  readonly event: string;
  /** Which occurrence of the event, counted from 1 at the start of the safety phase. */
  readonly nth: number;
  /** Only occurrences from this time of the safety phase on are counted. */
  readonly fromUs?: number;
  /** The fault is not injected if its occurrence has not come by this time. */
  readonly untilUs?: number;
}

/** One fault of a validated plan: its kind, target, start and end. Times are virtual, in µs. */
export interface PlannedFault {
  /** Its times count from this event; absent: from the start of the safety phase. */
  readonly after?: AwaitedEvent;
  /**
   * It begins inside the next such work, and ends as much later. In a record: it did begin there.
   */
  readonly during?: WorkInFlight;
  readonly atUs: number;
  readonly untilUs: number;
  /** Name of the nemesis it comes from, as on the command line: `random_kill`. */
  readonly nemesis: string;
  /** Kind of the fault: one of `FAULT_KINDS`. */
  readonly fault: FaultName;
  /** A node (`tikv-0`), or a role that is resolved when the fault begins. */
  readonly target: string;
  /** Other parameters of the fault; empty for a kill. Times in µs, ratios as integers. */
  readonly parameters: Readonly<Record<string, number | string>>;
}

/** A fault from a plan file or from a user's nemesis, whose kind has not been validated yet. */
export interface UncheckedFault extends Omit<PlannedFault, 'fault'> {
  readonly fault: string;
}

/** A fault as a plan file has it: see `templates.ts`. Its target is a list, separated by commas. */
export type Template<Fault extends UncheckedFault = PlannedFault> = Fault & {
  readonly everyUs?: number;
};

/** Outcome of a planned fault, with the actual times in µs. */
export interface FaultRecord extends Omit<UncheckedFault, 'parameters'> {
  /** The target, or the node that a role (`pd-leader`) resolved to. */
  readonly hit: string;
  /** The step of a hand-written plan that it comes from, in words. */
  readonly step?: string;
  /** Whether the faulty state was observed after the injection. */
  readonly tookEffect: boolean;
  /**
   * Whether other active or recent faults prevented it, for example by leaving no leader to kill.
   * The run tested those faults instead.
   */
  readonly crowdedOut: boolean;
  /** It was injected, but had nothing to act on; `note` says why. It did not take effect. */
  readonly wasIdle?: true;
  /** Whether the faulty state was observed to be gone after the heal. */
  readonly healed: boolean;
  /** Its measured effect: `held back 131 packets`. Often empty. */
  readonly effect: string;
  /** Why it did not take effect or was not healed; empty otherwise. */
  readonly note: string;
}

/** A fault that has been injected. */
export interface AppliedFault extends Pick<PlannedFault, 'fault' | 'parameters'> {
  /** Its nodes, separated by commas, or the name of its scheduler or fault point. */
  readonly hit: string;
  readonly isMild: boolean;
}
