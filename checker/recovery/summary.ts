/** The load of the clients in an interval. */
export interface LoadFigures {
  /** Successful operations per second. */
  readonly perSecond: number;
  /** Time in operations, failed and unfinished ones too, for each success; absent without any. */
  readonly latencyMs?: number;
  /** The share of the operations that failed, from 0 to 1. Conflicts and limits do not count. */
  readonly errorShare: number;
}

/** A period in which the cluster had to serve its clients as it does without faults. */
export interface RecoveryPeriod {
  /** The state of the cluster. */
  readonly kind: 'rest' | 'minority outage' | 'after the heal';
  /** When it began, in seconds from the start of the run. */
  readonly at: number;
  /** When it ended, in seconds from the start of the run. */
  readonly until: number;
  /** The load at its end, since it last collapsed or recovered. A decline spans several rests. */
  readonly load: LoadFigures;
  /** The undisturbed period with which it was compared. */
  readonly baseline: LoadFigures;
  /** The result of that comparison. */
  readonly result: 'recovered' | 'collapsed' | 'not checked';
  /** Why it was not checked. */
  readonly reason?: string;
}

/** How long the faults of one kind kept clients from being served. */
export interface Downtime {
  /** The kind of fault and the component, such as `kill tikv`. */
  readonly fault: string;
  /** Number of such faults. */
  readonly count: number;
  /** Of those, the faults whose longest wait also overlapped another fault on a server. */
  readonly overlapped: number;
  /** The median of their downtimes. */
  readonly typicalSeconds: number;
  /** The longest of their downtimes. */
  readonly worstSeconds: number;
  /** Number of faults by their downtime in tenths of a second, so that runs can be added up. */
  readonly histogram: Readonly<Record<string, number>>;
}
