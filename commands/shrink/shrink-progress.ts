import { counted } from '../../base/counted.ts';
import { span } from '../../base/virtual-time.ts';
import { formatRunSize } from '../../reports/text/shrink-text.ts';
import { formatDuration } from '../../runner/settings/duration.ts';
import type { FailingRun, PlannedOptions } from '../../runner/shrink/failing-run.ts';
import { sizeOf, sizeOfRun } from '../../runner/shrink/reduce-load.ts';
import type { TrialWatcher } from './trials.ts';

/** A trial that takes longer than this is named while it runs, and when it passes; wall ms. */
const SLOW_MS = 5000;

/** Tells what a shrink is doing: each smaller run, and each trial that the user has to wait for. */
export class ShrinkProgress implements TrialWatcher {
  private readonly startedMs = performance.now();
  private readonly running = new Map<PlannedOptions, { sinceMs: number; part: number }>();
  private budgetMs = Number.POSITIVE_INFINITY;
  private finished = 0;
  private smallest = '';

  constructor(private readonly say: (text: string) => void) {}

  /** @param trialMs the wall time that the saved run took up to its failure */
  begin(path: string, budgetMs: number, trialMs: number, earlier?: FailingRun): void {
    this.budgetMs = budgetMs;
    this.say(`shrinking ${path}, with a budget of ${formatDuration(budgetMs * 1000)}`);
    if (earlier) this.say(`continuing from ${formatRunSize(sizeOfRun(earlier))}`);
    if (trialMs < SLOW_MS) return;
    const cost = `a full trial takes about ${span(Math.round(trialMs / 1000) * 1e6)}`;
    const advice =
      trialMs > budgetMs / 2 ? 'if none fails, raise --budget' : 'Ctrl-C saves the best';
    this.say(`${cost}, so short ones come first; ${advice}`);
  }

  smaller(run: FailingRun): void {
    const size = formatRunSize(sizeOfRun(run));
    // The reduction is too small to show at this precision.
    if (size === this.smallest) return;
    this.smallest = size;
    this.sayTimed(`fails with ${size}`);
  }

  reached(options: PlannedOptions, part: number): void {
    const { sinceMs = performance.now() } = this.running.get(options) ?? {};
    this.running.set(options, { sinceMs, part });
  }

  ended(options: PlannedOptions, outcome: 'fails' | 'passes' | 'abandoned'): void {
    const { sinceMs = performance.now() } = this.running.get(options) ?? {};
    this.running.delete(options);
    if (outcome !== 'abandoned') this.finished++;
    if (outcome === 'passes' && performance.now() - sinceMs > SLOW_MS) {
      this.sayTimed(`does not fail with ${describe(options)}`);
    }
  }

  /** The progress line. */
  state(): { readonly parts: string[]; readonly done: number } {
    const nowMs = performance.now();
    const [slow] = [...this.running].filter(([, { sinceMs }]) => nowMs - sinceMs > SLOW_MS);
    const parts = [
      counted(this.finished, 'trial'),
      slow && `trying ${describe(slow[0])}: ${Math.floor(slow[1].part * 100)} %`,
      this.smallest === '' ? 'no smaller run yet' : `smallest: ${this.smallest}`,
    ];
    const done = Math.min(1, (nowMs - this.startedMs) / this.budgetMs);
    return { parts: parts.filter((part) => part !== undefined), done };
  }

  private sayTimed(text: string): void {
    const seconds = Math.round((performance.now() - this.startedMs) / 1000);
    this.say(`${String(seconds).padStart(3)} s  ${text}`);
  }
}

/** `2 faults and 8 clients for 3 h 40 min`. */
function describe(options: PlannedOptions): string {
  const faults = counted(options.plan.faults.length, 'fault');
  const clients = counted(sizeOf(options, 'concurrency'), 'client');
  return `${faults} and ${clients} for ${span(options.runTimeUs)}`;
}
