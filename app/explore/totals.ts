import type { SimulationResult } from '../../runner/simulation/simulation.ts';
import type { Explored } from './request.ts';

/** Adds up what the valid seeds of an `explore` exercised. */
export class Totals implements Explored {
  seeds = 0;
  readonly requests = { ok: 0, fail: 0, info: 0 };
  readonly faults: Record<string, number> = {};
  readonly examined: Record<string, number> = {};

  add({ tally, faults, checks }: SimulationResult): void {
    this.seeds++;
    for (const outcome of ['ok', 'fail', 'info'] as const) {
      this.requests[outcome] += tally.operations[outcome];
    }
    for (const { fault, tookEffect } of faults) {
      if (tookEffect) this.faults[fault] = (this.faults[fault] ?? 0) + 1;
    }
    for (const { name, examined } of checks) {
      this.examined[name] = (this.examined[name] ?? 0) + examined;
    }
  }
}
