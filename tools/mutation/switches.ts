import type { RelationalOperator } from './mutants.ts';

/**
 * All mutants of a sample are compiled into one program, and call these methods. One warm process
 * can then run any of them. While none is on, the switches note which would have made a difference.
 */
export class Switches {
  /** The number of the mutant that is on; -1 for none. */
  private active = -1;
  private infected = new Uint8Array(0);

  /** Prepares a run of a program with `count` mutants. */
  reset(count: number, active = -1): void {
    this.active = active;
    this.infected = new Uint8Array(count);
  }

  /** The mutants whose code would have had another value or effect since the reset. */
  infections(): number[] {
    return [...this.infected.keys()].filter((mutant) => this.infected[mutant] === 1);
  }

  isOn(mutant: number): boolean {
    return mutant === this.active;
  }

  compare(mutant: number, operator: RelationalOperator, left: number, right: number): boolean {
    // Not `===`: the operands can be a number and a bigint.
    if (left <= right && left >= right) {
      this.infected[mutant] = 1;
      return operator.endsWith('=') !== this.isOn(mutant);
    }
    return operator.startsWith('<') ? left < right : left > right;
  }

  condition<T>(mutant: number, replacement: boolean, value: T): T {
    if (Boolean(value) !== replacement) this.infected[mutant] = 1;
    return value;
  }

  runs(mutant: number): boolean {
    this.infected[mutant] = 1;
    return !this.isOn(mutant);
  }
}

export const SWITCHES = new Switches();
