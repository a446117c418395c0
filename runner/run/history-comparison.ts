import type { Op } from '../../checker/history.ts';
import { oneLine, shortened } from '../../reports/terminal/terminal.ts';
import { readHistory } from '../store/history-files.ts';

/** Operations that are compared at a time, so that neither history is held in memory. */
const BATCH = 1024;
const VALUE_CHARS = 80;

/** Compares the operations of a replay with the saved history, as far as that reaches. */
export class HistoryComparison {
  /** The first difference, as one sentence; empty if there is none. */
  difference = '';
  compared = 0;
  /** Whether the saved history ended before that of the replay. */
  isExhausted = false;
  private readonly saved: AsyncGenerator<Op>;
  private readonly pending: string[] = [];

  constructor(folder: string) {
    this.saved = readHistory(folder);
  }

  add(op: Op): void {
    if (!this.isOver) this.pending.push(JSON.stringify(op));
  }

  compareIfDue(): Promise<void> | undefined {
    return this.pending.length < BATCH ? undefined : this.compare();
  }

  async close(): Promise<void> {
    await this.compare();
    await this.saved.return(undefined);
  }

  private get isOver(): boolean {
    return this.isExhausted || this.difference !== '';
  }

  private async compare(): Promise<void> {
    for (const line of this.pending.splice(0)) {
      const next = await this.saved.next();
      if (next.done) this.isExhausted = true;
      else if (JSON.stringify(next.value) === line) this.compared++;
      else this.difference = describeChange(next.value, JSON.parse(line) as Op);
      if (this.isOver) return;
    }
  }
}

function describeChange(saved: Op, now: Op): string {
  const textOf = (op: Op, field: keyof Op): string => JSON.stringify(op[field]) ?? 'absent';
  const fields = Object.keys({ ...saved, ...now }) as (keyof Op)[];
  const field = fields.find((each) => textOf(saved, each) !== textOf(now, each));
  if (field === undefined) return '';
  const [before, after] = [saved, now].map((op) => shortened(textOf(op, field), VALUE_CHARS));
  return oneLine(`in ${saved.f} #${saved.index}, "${field}" was ${before} and is now ${after}`);
}
