import type { Exercised } from '../../runner/run/exercised.ts';
import type { Explored } from './request.ts';

/** Adds up what the valid seeds of an `explore` exercised. */
export class Totals implements Explored {
  seeds = 0;
  readonly requests = { ok: 0, fail: 0, info: 0 };
  readonly faults: Record<string, number> = {};
  readonly examined: Record<string, number> = {};

  add({ operations, faults, examined }: Exercised): void {
    this.seeds++;
    for (const outcome of ['ok', 'fail', 'info'] as const) {
      this.requests[outcome] += operations[outcome];
    }
    for (const fault of faults) this.faults[fault] = (this.faults[fault] ?? 0) + 1;
    for (const [name, cases] of Object.entries(examined)) {
      this.examined[name] = (this.examined[name] ?? 0) + cases;
    }
  }
}
