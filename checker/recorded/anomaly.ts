import type { Operations } from './operations.ts';

/** An operation that a report shows as evidence of an anomaly. */
export interface ShownOperation {
  readonly position: number;
  readonly process: number;
  readonly text: string;
}

/** Why one transaction of a cycle precedes the next. */
export interface CycleEdge {
  /** `ww`, `wr`, `rw`, `process` or `realtime`. */
  readonly kind: string;
  /** One sentence, with T1, T2, … for the transactions of the cycle. */
  readonly text: string;
  /** The key of a `ww`, `wr` or `rw` edge. */
  readonly key?: string;
  /** The sentence with other names for the two transactions. */
  describe(from: string, to: string): string;
}

/** Behaviour that some consistency model forbids, with the evidence for it. */
export interface HistoryAnomaly {
  /** Adya's name where there is one: `G1a`, `G-single`, `lost-update`, … */
  readonly name: string;
  /** Number of occurrences; for cycles, the number of strongly connected components with one. */
  readonly count: number;
  /** Describes the first occurrence. */
  readonly text: string;
  readonly witnesses: readonly ShownOperation[];
  /** The edges of the cycle: the first leads from `witnesses[0]` to `witnesses[1]`, and so on. */
  readonly reasons: readonly CycleEdge[];
  /** The keys of the first occurrence, if it is no cycle and they are known. */
  readonly keys?: readonly string[];
  /** The value that the operation should have seen, and the one that it saw, if they are known. */
  readonly values?: readonly [expected: string, observed: string];
}

/** The first occurrence of an anomaly: its text, with or without further facts. */
type Explanation = string | Pick<HistoryAnomaly, 'text' | 'keys' | 'values'>;

/** The result of checking a history. */
export interface Analysis {
  readonly succeeded: number;
  readonly anomalies: readonly HistoryAnomaly[];
  /** Why the verdict is unknown, if it is. */
  readonly problem: string | undefined;
  /** Assumptions that the verdict depends on, and what was not checked. */
  readonly notes: readonly string[];
}

/** Counts anomalies by name, and keeps the evidence of the first of each name. */
export class AnomalyLog {
  readonly notes: string[] = [];
  private readonly found = new Map<string, HistoryAnomaly>();

  /** @param describe formats an operation for the report */
  constructor(
    private readonly operations: Operations,
    private readonly describe: (operation: number) => string,
  ) {}

  get names(): string[] {
    return [...this.found.keys()];
  }

  /**
   * @param explain builds the message from the names of the operations; called only for the first
   * anomaly of a name
   */
  add(
    name: string,
    evidence: readonly number[],
    explain: (...names: string[]) => Explanation,
    describe = this.describe,
  ): void {
    const known = this.found.get(name) ?? {
      name,
      count: 0,
      reasons: [],
      ...withText(explain(...evidence.map((each) => this.operations.name(each)))),
      witnesses: evidence.map((each) => this.show(each, describe)),
    };
    this.found.set(name, { ...known, count: known.count + 1 });
  }

  show(operation: number, describe = this.describe): ShownOperation {
    const { position, process } = this.operations;
    const text = describe(operation);
    return { position: position.at(operation), process: process.at(operation), text };
  }

  /** @param problem why the verdict is unknown if there is no anomaly */
  analysis(problem?: string): Analysis {
    const anomalies = [...this.found.values()];
    const succeeded = this.operations.completed.length;
    return {
      succeeded,
      anomalies,
      problem: anomalies.length > 0 ? undefined : problem,
      notes: this.notes,
    };
  }
}

function withText(explanation: Explanation): Exclude<Explanation, string> {
  return typeof explanation === 'string' ? { text: explanation } : explanation;
}
