import { count, counted } from '../../../base/counted.ts';
import { span } from '../../../base/virtual-time.ts';
import { harmsOfRun } from '../../../reports/failures/of-run.ts';
import { plainSentence } from '../../../reports/failures/tell.ts';
import { OUTCOMES, type SoakOutcome } from '../../../reports/model/soak-outcome.ts';
import { abridged } from '../../../reports/terminal/abridge.ts';
import { wrap } from '../../../reports/terminal/wrap.ts';
import { signed } from '../../../reports/wording/wording.ts';
import { describeHarm } from '../../../rules/harm-words.ts';
import { partsOfRun, violationMark } from '../../run/progress.ts';
import {
  ERASE_LINE,
  type ProgressPart,
  type ProgressStream,
  partsOfWork,
  progressLine,
  widthOf,
} from '../../run/progress-line.ts';
import type { SeedResult } from '../folder/seed-result.ts';
import type { SoakSummary } from '../summary/soak-summary.ts';
import { describeSeed, type WatchedSeed } from './running-seeds.ts';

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
const SENTENCE_CHARS = 120;
const ERASE_LINE_ABOVE = '\u001b[A\u001b[2K';

type EarlierSeeds = Pick<SoakSummary, 'outcomes' | 'unfinished'>;

/** Shows the progress of a soak: redrawn lines on a terminal, plain lines elsewhere. */
export interface SoakProgress {
  /**
   * @param before the totals of earlier sessions
   * @param left the number of seeds that will be run; infinite if a scenario runs for a time
   * @param areAlike whether the seeds that have finished predict the time of the others
   */
  begin(before: EarlierSeeds, left: number, areAlike?: boolean): void;
  /** Gives a soak without `--for` the time that its remaining scenarios take. */
  endsIn(ms: number): void;
  started(seed: string): void;
  /** Prints the first violation of a long seed at once. */
  reached(state: WatchedSeed): void;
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
  endsIn() {},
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
  state: WatchedSeed;
  hasPrintedViolation: boolean;
}

class Lines implements SoakProgress {
  private readonly terminal: boolean;
  private readonly outcomes = new Map<SoakOutcome, number>();
  private startedMs = 0;
  private left = 0;
  private areAlike = true;
  private finishedNow = 0;
  private readonly running = new Map<string, Watched>();
  /** Lines on the terminal that the next output replaces. */
  private drawn = 0;
  /** Of the seeds that have finished in this session. */
  private readonly work = { transfers: 0, operations: 0, breaches: 0, panics: 0 };
  private readonly versions = new Set<string>();
  /** By failure. */
  private readonly firstSeeds = new Map<string, string>();
  private timer: NodeJS.Timeout | undefined;

  constructor(
    private readonly stream: ProgressStream,
    private readonly now: () => number,
    private forMs: number,
    private readonly hasBase: boolean,
  ) {
    this.terminal = stream.isTTY === true;
  }

  begin(before: EarlierSeeds, left: number, areAlike = true): void {
    this.startedMs = this.now();
    this.areAlike = areAlike;
    this.left = left;
    for (const name of OUTCOMES) this.outcomes.set(name, before.outcomes[name]);
    // The valid seeds that were cut short are among those that are left.
    this.outcomes.set('valid', before.outcomes.valid - before.unfinished);
    this.timer = setInterval(() => this.show(), this.terminal ? TERMINAL_MS : PLAIN_MS);
    this.timer.unref();
  }

  endsIn(ms: number): void {
    if (!Number.isFinite(this.forMs)) this.forMs = this.now() - this.startedMs + ms;
  }

  started(seed: string): void {
    this.running.set(seed, {
      startedMs: this.now(),
      state: describeSeed(seed),
      hasPrintedViolation: false,
    });
  }

  reached(state: WatchedSeed): void {
    const watched = this.running.get(state.seed);
    if (watched === undefined) return;
    watched.state = state;
    // A short seed reports its failure in a moment anyway.
    const [first] = state.violations;
    if (first === undefined || watched.hasPrintedViolation || !this.isLong(watched)) return;
    watched.hasPrintedViolation = true;
    this.sayWrapped(`${violationMark(this.hasBase)} seed ${state.seed}: ${first}`);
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

  private sayWrapped(text: string): void {
    this.stream.write(`${this.erased()}${wrap(text, widthOf(this.stream))}\n`);
  }

  /** Only the first seed of a failure has its sentence. */
  private sayFailure(result: SeedResult): void {
    const { seed, verdict, outcome, signature = '', violations = [], runDir, command } = result;
    const worst = harmsOfRun(violations).find(({ isExpected }) => !isExpected);
    const what = `${signed(verdict, `seed ${seed}`)}: ${worst ? describeHarm(worst) : outcome}`;
    const key = `${signature} ${worst?.rule}`;
    const earlier = this.firstSeeds.get(key);
    if (signature !== '' && earlier === undefined) this.firstSeeds.set(key, seed);
    const sentence = abridged(plainSentence(worst?.cause ?? result.cause), SENTENCE_CHARS);
    this.sayWrapped(earlier ? `${what}, as in seed ${earlier}` : `${what}: ${sentence}`);
    // A saved run can be replayed by its seed. A command stays one line, so that it can be copied.
    if (runDir === '' && earlier === undefined) this.stream.write(`  run it again: ${command}\n`);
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

  private add({ outcome, coverage, target }: SeedResult): void {
    const { work } = this;
    this.outcomes.set(outcome, (this.outcomes.get(outcome) ?? 0) + 1);
    work.transfers += coverage?.transfers ?? 0;
    work.operations += coverage?.operations ?? 0;
    work.breaches += coverage?.breaches.total ?? 0;
    work.panics += coverage?.breaches.panicked ?? 0;
    const [version] = target?.match(/\bv?\d+\.\d[^\s,]*/) ?? [];
    if (version !== undefined) this.versions.add(version);
  }

  private isLong({ startedMs }: Watched): boolean {
    return this.now() - startedMs >= LONG_MS;
  }

  private show(): void {
    const long = [...this.running.values()].filter((watched) => this.isLong(watched));
    // Queued seeds and their remote workers report nothing.
    const seeds = long.flatMap(({ state: { seed, activity, violations } }) => {
      const isInvalid = violations.length > 0 && !this.hasBase;
      return activity ? [[`  seed ${seed}`, ...partsOfRun(activity, isInvalid, false)]] : [];
    });
    const shown = [this.describe(), ...(this.terminal ? seeds.slice(0, SEED_LINES) : seeds)];
    const lines = shown.map((parts) => progressLine(parts, this.stream));
    this.stream.write(this.erased() + lines.join(this.terminal ? '\n' : ''));
    this.drawn = lines.length;
  }

  private describe(): ProgressPart[] {
    const counts = OUTCOMES.map((name) => ({ name, n: this.outcomes.get(name) ?? 0 }));
    const done = counts.reduce((sum, { n }) => sum + n, 0);
    const all = done - this.finishedNow + this.left;
    const isEndless =
      !Number.isFinite(all) || (Number.isFinite(this.forMs) && all >= SEEDS_ENDLESS);
    const failed = counts.filter(({ name, n }) => name !== 'valid' && n > 0);
    return [
      isEndless ? counted(done, 'seed') : `${count(done)}/${counted(all, 'seed')}`,
      this.remaining(),
      failed.length > 0 && failed.map(({ name, n }) => `${count(n)} ${name}`).join(', '),
      ...partsOfWork(this.work),
      this.versions.size > 0 && [...this.versions].sort().join(', '),
      `${this.running.size} running`,
    ];
  }

  private remaining(): string {
    const elapsedMs = this.now() - this.startedMs;
    const byTimeMs = this.forMs - elapsedMs;
    const bySeedsMs = ((this.left - this.finishedNow) * elapsedMs) / this.finishedNow;
    const leftMs =
      this.areAlike && !Number.isNaN(bySeedsMs) ? Math.min(byTimeMs, bySeedsMs) : byTimeMs;
    if (!Number.isFinite(leftMs)) return 'time left unknown';
    return leftMs < 1000 ? 'finishing' : `${span(Math.round(leftMs / 1000) * 1e6)} left`;
  }
}
