import type { Operations } from './operations.ts';

export interface Witness {
  readonly position: number;
  readonly process: number;
  readonly text: string;
}

/** Why one transaction of a cycle comes before the next. */
export interface Reason {
  /** `ww`, `wr`, `rw`, `process` or `realtime`. */
  readonly kind: string;
  /** One sentence, with T1, T2, … for the transactions of the cycle. */
  readonly text: string;
}

/** Something that a history shows and that some model forbids, with all it takes to agree. */
export interface Anomaly {
  /** Adya's name where there is one: `G1a`, `G-single`, `lost-update`, … */
  readonly name: string;
  /** How often it was seen; of cycles, in how many sets of transactions that reach each other. */
  readonly count: number;
  /** One sentence about the first. */
  readonly text: string;
  readonly witnesses: readonly Witness[];
  /** The edges of the cycle: the first leads from the first witness to the second, and so on. */
  readonly reasons: readonly Reason[];
}

export interface Judgement {
  readonly succeeded: number;
  readonly anomalies: readonly Anomaly[];
  /** Why nothing can be said; empty if something can. */
  readonly problem: string;
}

/** Collects anomalies by name; only the first of each name is told. */
export class AnomalyLog {
  private readonly found = new Map<string, Anomaly>();

  /** @param spell an operation as the history has it */
  constructor(
    private readonly operations: Operations,
    private readonly spell: (operation: number) => string,
  ) {}

  get isEmpty(): boolean {
    return this.found.size === 0;
  }

  /**
   * @param by operations that show it
   * @param tell one sentence, given their names; called for the first anomaly of a name only
   */
  add(
    name: string,
    by: readonly number[],
    tell: (...names: string[]) => string,
    spell = this.spell,
  ): void {
    const known = this.found.get(name) ?? {
      name,
      count: 0,
      reasons: [],
      text: tell(...by.map((each) => this.operations.name(each))),
      witnesses: by.map((each) => this.witness(each, spell)),
    };
    this.found.set(name, { ...known, count: known.count + 1 });
  }

  witness(operation: number, spell = this.spell): Witness {
    const { position, process } = this.operations;
    const text = spell(operation);
    return { position: position.at(operation), process: process.at(operation), text };
  }

  /** @param problem why nothing can be said where nothing was found */
  judgement(problem = ''): Judgement {
    const anomalies = [...this.found.values()];
    const succeeded = this.operations.completed.length;
    return { succeeded, anomalies, problem: anomalies.length > 0 ? '' : problem };
  }
}
