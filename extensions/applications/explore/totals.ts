import { count, counted } from '../../../base/counted.ts';
import { oneLine } from '../../../reports/terminal/terminal.ts';
import type { Exercised } from '../../../runner/run/exercised.ts';
import type { Explored } from './request.ts';

const NOTES_SHOWN = 25;

/** Adds up what the valid seeds of an `explore` exercised. */
export class Totals implements Explored {
  seeds = 0;
  readonly requests = { ok: 0, fail: 0, info: 0 };
  readonly faults: Record<string, number> = {};
  readonly examined: Record<string, number> = {};
  readonly notes: Record<string, number> = {};

  add({ operations, faults, examined, notes }: Exercised): void {
    this.seeds++;
    for (const outcome of ['ok', 'fail', 'info'] as const) {
      this.requests[outcome] += operations[outcome];
    }
    for (const fault of faults) this.faults[fault] = (this.faults[fault] ?? 0) + 1;
    for (const [name, cases] of Object.entries(examined)) {
      this.examined[name] = (this.examined[name] ?? 0) + cases;
    }
    for (const [name, note] of Object.entries(notes).filter(isOfApplication)) {
      for (const text of new Set(note.split('; ').map((part) => `${name}: ${part}`))) {
        this.notes[text] = (this.notes[text] ?? 0) + 1;
      }
    }
  }

  lines(): string[] {
    const { ok, fail, info } = this.requests;
    const faults = Object.values(this.faults).reduce((sum, each) => sum + each, 0);
    const figures = [
      counted(this.seeds, 'valid seed'),
      `${counted(ok + fail + info, 'request')} (${count(ok)} ok, ${count(fail)} fail, ${count(info)} info)`,
      counted(this.examined['app.sql'] ?? 0, 'statement'),
      counted(faults, 'fault'),
    ];
    const idle = Object.entries(this.examined)
      .filter(isOfApplication)
      .filter(([, cases]) => cases === 0);
    const notes = Object.entries(this.notes).map(
      ([text, seeds]) => `${oneLine(text)} (${counted(seeds, 'seed')})`,
    );
    return [
      figures.join(', '),
      ...notes.slice(0, NOTES_SHOWN),
      ...(notes.length > NOTES_SHOWN ? ['the result has more in "notes"'] : []),
      ...(idle.length === 0 ? [] : [`not exercised: ${idle.map(([name]) => name).join(', ')}`]),
    ];
  }
}

function isOfApplication([check]: [string, unknown]): boolean {
  return check.startsWith('app.');
}
