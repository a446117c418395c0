import { count, counted } from '../../../base/counted.ts';
import { span } from '../../../base/virtual-time.ts';
import { OUTCOMES, type SoakOutcome } from '../../../reports/model/soak-outcome.ts';
import type { RunningSeed } from '../../../reports/model/soak-page.ts';
import { oneLine } from '../../../reports/terminal/terminal.ts';
import { wrap } from '../../../reports/terminal/wrap.ts';
import { ERASE_LINE, type ProgressStream, replaceable, violationMark } from '../../run/progress.ts';
import type { SeedResult } from '../folder/seed-result.ts';
import type { SoakSummary } from '../summary/soak-summary.ts';
import { describeSeed } from './running-seeds.ts';

/** Update interval on a terminal; wall ms. */
const TERMINAL_MS = 500;
/** Update interval without a terminal; wall ms. */
const PLAIN_MS = 30_000;
/** A seed gets a line of its own after this wall time (ms); most seeds of a short soak never do. */
const LONG_MS = 5000;
/** Lines of seeds on a terminal, which cannot redraw more than fits on its screen. */
const SEED_LINES = 12;
/** With `--for`, this many seeds are only a supply, so their number is not shown. */
const SEEDS_ENDLESS = 100_000;
const ERASE_LINE_ABOVE = '\u001b[A\u001b[2K';

type EarlierSeeds = Pick<SoakSummary, 'outcomes' | 'unfinished' | 'simulatedSeconds'>;

/** Shows the progress of a soak: redrawn lines on a terminal, plain lines elsewhere. */
export interface SoakProgress {
  /** `left` seeds will be run; `before` has the totals of earlier sessions. */
  begin(before: EarlierSeeds, left: number): void;
  started(seed: string): void;
  /** Prints a new violation of a long seed at once. */
  reached(state: RunningSeed): void;
  /** `result` is undefined if the seed was interrupted. */
  ended(seed: string, result: SeedResult | undefined): void;
  /** Prints a separate line. */
  say(text: string): void;
  /** Clears the progress line. */
  done(): void;
}

/** Prints nothing. */
export const SILENT_SOAK: SoakProgress = {
  begin() {},
  started() {},
  reached() {},
  ended() {},
  say() {},
  done() {},
};

/**
 * @param forMs the wall time limit of the soak, if any
 * @param hasBase whether a violation makes a seed invalid only after a comparison with a base
 */
export function soakProgressOn(
  stream: ProgressStream,
  now: () => number,
  forMs?: number,
  hasBase = false,
): SoakProgress {
  return new Lines(stream, now, forMs ?? Number.POSITIVE_INFINITY, hasBase);
}

interface Watched {
  readonly startedMs: number;
  state: RunningSeed;
  /** Violations that have been printed. */
  printed: number;
}

class Lines implements SoakProgress {
  private readonly terminal: boolean;
  private readonly outcomes = new Map<SoakOutcome, number>();
  private startedMs = 0;
  private left = 0;
  private finishedNow = 0;
  private readonly running = new Map<string, Watched>();
  /** Lines on the terminal that the next output replaces. */
  private drawn = 0;
  private simulatedSeconds = 0;
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly stream: ProgressStream,
    private readonly now: () => number,
    private readonly forMs: number,
    private readonly hasBase: boolean,
  ) {
    this.terminal = stream.isTTY === true;
  }

  begin(before: EarlierSeeds, left: number): void {
    this.startedMs = this.now();
    this.left = left;
    for (const name of OUTCOMES) this.outcomes.set(name, before.outcomes[name]);
    // The valid seeds that were cut short are among those that are left.
    this.outcomes.set('valid', before.outcomes.valid - before.unfinished);
    this.simulatedSeconds = before.simulatedSeconds;
    this.timer = setInterval(() => this.show(), this.terminal ? TERMINAL_MS : PLAIN_MS);
    this.timer.unref();
  }

  started(seed: string): void {
    this.running.set(seed, { startedMs: this.now(), state: describeSeed(seed), printed: 0 });
  }

  reached(state: RunningSeed): void {
    const watched = this.running.get(state.seed);
    if (watched === undefined) return;
    watched.state = state;
    // A short seed reports its failure in a moment anyway.
    if (!this.isLong(watched)) return;
    for (const violation of state.violations.slice(watched.printed))
      this.say(`${violationMark(this.hasBase)} seed ${state.seed}: ${violation}`);
    watched.printed = state.violations.length;
  }

  ended(seed: string, result: SeedResult | undefined): void {
    this.running.delete(seed);
    if (result === undefined) return;
    this.finishedNow++;
    this.add(result);
    if (result.outcome !== 'valid') this.sayFailure(result);
    else if (this.terminal) this.show();
  }

  say(text: string): void {
    const { columns } = this.stream;
    this.stream.write(`${this.erased()}${this.terminal && columns ? wrap(text, columns) : text}\n`);
  }

  private sayFailure({ seed, outcome, check, cause, command }: SeedResult): void {
    this.say(`seed ${seed} ${outcome}: ${oneLine(`${check}: ${cause}`)}`);
    // A command stays one line, so that it can be copied.
    this.stream.write(`  run it again: ${command}\n`);
  }

  done(): void {
    clearInterval(this.timer);
    if (this.terminal) this.stream.write(this.erased());
  }

  /** Erases the progress lines of a terminal. */
  private erased(): string {
    const above = Math.max(0, this.drawn - 1);
    this.drawn = 0;
    return this.terminal ? ERASE_LINE + ERASE_LINE_ABOVE.repeat(above) : '';
  }

  private add({ outcome, simulatedSeconds }: SeedResult): void {
    this.outcomes.set(outcome, (this.outcomes.get(outcome) ?? 0) + 1);
    this.simulatedSeconds += simulatedSeconds;
  }

  private isLong({ startedMs }: Watched): boolean {
    return this.now() - startedMs >= LONG_MS;
  }

  private show(): void {
    const long = [...this.running.values()].filter((watched) => this.isLong(watched));
    // Queued seeds and their remote workers report nothing.
    const seeds = long
      .filter(({ state }) => state.breaches !== '')
      .map(({ state }) => partsOf(state, this.hasBase));
    if (!this.terminal) {
      this.stream.write(
        [this.describe(), ...seeds].map((parts) => `${parts.join(' · ')}\n`).join(''),
      );
      return;
    }
    const lines = [this.describe(), ...seeds.slice(0, SEED_LINES)];
    this.stream.write(
      this.erased() + lines.map((parts) => replaceable(parts, this.stream)).join('\n'),
    );
    this.drawn = lines.length;
  }

  private describe(): string[] {
    const counts = OUTCOMES.map((name) => ({ name, n: this.outcomes.get(name) ?? 0 }));
    const done = counts.reduce((sum, { n }) => sum + n, 0);
    const all = done - this.finishedNow + this.left;
    const isEndless = Number.isFinite(this.forMs) && all >= SEEDS_ENDLESS;
    return [
      isEndless ? `${counted(done, 'seed')} finished` : `seeds ${count(done)}/${count(all)}`,
      counts
        .filter(({ n }) => n > 0)
        .map(({ name, n }) => `${count(n)} ${name}`)
        .join(', ') || 'no result yet',
      ...(this.simulatedSeconds > 0 ? [`${span(this.simulatedSeconds * 1e6)} tested`] : []),
      `${this.running.size} running`,
      this.remaining(),
    ];
  }

  private remaining(): string {
    const elapsedMs = this.now() - this.startedMs;
    const byTimeMs = this.forMs - elapsedMs;
    const bySeedsMs = ((this.left - this.finishedNow) * elapsedMs) / this.finishedNow;
    const leftMs = Math.min(byTimeMs, Number.isNaN(bySeedsMs) ? byTimeMs : bySeedsMs);
    if (!Number.isFinite(leftMs)) return 'time left unknown';
    return leftMs < 1000 ? 'finishing' : `${span(Math.round(leftMs / 1000) * 1e6)} left`;
  }
}

function partsOf(
  { seed, position, breaches, violations }: RunningSeed,
  hasBase: boolean,
): string[] {
  const isInvalid = violations.length > 0 && !hasBase;
  return [`  seed ${seed}`, position, ...(isInvalid ? ['✗ invalid'] : []), breaches];
}
