import { count, counted } from '../../base/counted.ts';
import { clock, clockMs, span } from '../../base/virtual-time.ts';
import { harmOf } from '../../checker/rows/catalogue.ts';
import { MONEY } from '../../checker/rows/money.ts';
import { isSubjectOf } from '../../checker/rows/row-subject.ts';
import { printable } from '../../reports/terminal/printable.ts';
import { oneLine } from '../../reports/terminal/terminal.ts';
import { wrap } from '../../reports/terminal/wrap.ts';
import type { RunState } from '../phases/input-and-result.ts';
import { OPEN_ENDED_US } from '../settings/run-length.ts';

/** A terminal line is rewritten this often; wall ms. */
const TERMINAL_MS = 100;
/** Without a terminal, lines become rarer as the run goes on; wall ms. */
const PLAIN = { leastMs: 5000, ofElapsed: 0.05, mostMs: 60_000 };
export const ERASE_LINE = '\r\u001b[2K';
const BETWEEN = ' · ';
const INVALID = '✗ invalid';
/** Columns that the full line needs to reach its faults. */
const WIDE = 150;

/**
 * The final checks of a simulation read its table about this many times as long as its setup took
 * to load and verify it. Measured on ledgers with an age of hours.
 */
const FINAL_CHECKS_PER_SETUP = 3;

/** Where progress is printed: standard error, or a mock. */
export interface ProgressStream {
  readonly isTTY?: boolean;
  readonly columns?: number;
  write(text: string): unknown;
}

/**
 * A line that the next one overwrites. On a narrow terminal its last parts are dropped, because a
 * wrapped line cannot be erased.
 */
export function replaceable(parts: readonly string[], { columns }: ProgressStream): string {
  const width = columns ? columns - 1 : Number.POSITIVE_INFINITY;
  let count = parts.length;
  while (count > 1 && parts.slice(0, count).join(BETWEEN).length > width) count--;
  return ERASE_LINE + parts.slice(0, count).join(BETWEEN).slice(0, width);
}

/** Shows the progress of a run: one rewritten line on a terminal, plain lines elsewhere. */
export interface Progress {
  /** After each step. Prints a new violation at once, and the state at most once per interval. */
  update(state: RunState): void;
  /** After each step of the replay of a failure. */
  replaying?(nowUs: number, untilUs: number): void;
  /** At each step of a comparison with a base. Without it, `say` prints the step. */
  comparing?(step: string): void;
  /** Prints a separate line. */
  say(text: string): void;
  done(): void;
}

/** What the line of a new violation begins with. */
export function violationMark(hasBase: boolean): string {
  return hasBase ? 'to compare with the base:' : '✗';
}

/** Prints nothing. */
export const SILENT: Progress = { update() {}, say() {}, done() {} };

/**
 * @param wallLimitMs the wall time after which the workload ends
 * @param hasBase whether a violation makes the run invalid only after a comparison with a base
 */
export function progressOn(
  stream: ProgressStream,
  now = () => performance.now(),
  wallLimitMs = Number.POSITIVE_INFINITY,
  hasBase = false,
): Progress {
  const isTerminal = stream.isTTY === true;
  const beganMs = now();
  const plainMs = (ms: number): number =>
    Math.min(PLAIN.mostMs, Math.max(PLAIN.leastMs, PLAIN.ofElapsed * (ms - beganMs)));
  const say = (text: string): void => {
    stream.write(`${isTerminal ? ERASE_LINE : ''}${printable(text)}\n`);
  };
  let printed = 0;
  let replay: { readonly untilUs: number; readonly fromMs: number; shownMs: number } | undefined;
  let last = { ms: beganMs, events: 0, nowUs: 0 };
  /** When the safety phase was first seen, and where it was then. */
  let first: { readonly ms: number; readonly nowUs: number } | undefined;
  let finalFromMs: number | undefined;
  return {
    update(state) {
      for (const violation of state.violations.slice(printed)) {
        const mark = violationMark(hasBase);
        say(wrap(`${mark} ${describeViolation(violation)}`, stream.columns || Infinity));
        printed++;
      }
      const ms = now();
      if (state.safety !== undefined) first ??= { ms, nowUs: state.nowUs };
      if (state.phase === 'liveness') finalFromMs ??= ms;
      if (ms - last.ms < (isTerminal ? TERMINAL_MS : plainMs(ms))) return;
      const seconds = (ms - last.ms) / 1000;
      const rates = {
        eventsPerSecond: (state.events - last.events) / seconds,
        speed: (state.nowUs - last.nowUs) / 1e6 / seconds,
        meanSpeed: first === undefined ? 0 : (state.nowUs - first.nowUs) / 1e3 / (ms - first.ms),
        wallLeftMs: wallLimitMs - (ms - (first?.ms ?? ms)),
        finalChecksMs:
          state.events === 0 ? 0 : FINAL_CHECKS_PER_SETUP * ((first?.ms ?? ms) - beganMs),
        inFinalChecksMs: finalFromMs === undefined ? undefined : ms - finalFromMs,
      };
      const isNarrow = isTerminal && (stream.columns || WIDE) < WIDE;
      const described = isNarrow ? describeBriefly(state, rates) : describe(state, rates);
      const parts = hasBase ? described.filter((part) => part !== INVALID) : described;
      last = { ms, events: state.events, nowUs: state.nowUs };
      stream.write(isTerminal ? replaceable(parts, stream) : `${parts.join(BETWEEN)}\n`);
    },
    replaying(nowUs, untilUs) {
      const ms = now();
      if (untilUs !== replay?.untilUs) replay = { untilUs, fromMs: ms, shownMs: ms };
      if (ms - replay.shownMs < (isTerminal ? TERMINAL_MS : plainMs(ms))) return;
      replay.shownMs = ms;
      const leftUs = (1000 * (ms - replay.fromMs) * (untilUs - nowUs)) / nowUs;
      const parts = [
        `replay   ${clock(nowUs)} of ${clock(untilUs)}`,
        `${span(leftUs)} left`,
        'Ctrl-C skips it',
      ];
      stream.write(isTerminal ? replaceable(parts, stream) : `${parts.join(BETWEEN)}\n`);
    },
    say,
    done() {
      if (isTerminal) stream.write(ERASE_LINE);
    },
  };
}

interface Rates {
  readonly eventsPerSecond: number;
  /** Virtual seconds per wall second. */
  readonly speed: number;
  /** The same since the faults began; 0 if that is not known. */
  readonly meanSpeed: number;
  /** Until the wall time limit; infinite without one. */
  readonly wallLeftMs: number;
  /** The estimated wall time of the final checks; 0 on real servers, which decide that. */
  readonly finalChecksMs: number;
  /** How long they have run; undefined before them. */
  readonly inFinalChecksMs: number | undefined;
}

function describe(state: RunState, rates: Rates): string[] {
  const { tally, faults } = state;
  const { ok, fail, info } = tally.operations;
  return [
    `${state.phase.padEnd(8)} ${position(state)}`,
    ...timeLeft(state, rates),
    ...findings(state),
    `${count(ok)} ok, ${count(fail)} fail, ${count(info)} info`,
    `${tally.verifications.ok} verified`,
    counted(faults.acted, 'fault'),
    // On real servers there are no events to count, and time is wall time.
    ...(state.events === 0
      ? []
      : [
          `${count(Math.round(rates.eventsPerSecond))} events/s`,
          `${count(Math.round(rates.speed))}×`,
        ]),
  ];
}

/** The position, the verdicts so far and the wall time to go come first, to fit 80 columns. */
function describeBriefly(state: RunState, rates: Rates): string[] {
  const { ok, fail, info } = state.tally.operations;
  const { spilled, cancelled, panicked } = state.breaches;
  const breaches = Object.values(state.breaches).reduce((sum, times) => sum + times);
  const panics = panicked === 0 ? 'no panic' : counted(panicked, 'panic');
  const { phase, nowUs, safety, tally, violations } = state;
  const hasLength = safety !== undefined && nowUs < safety.untilUs && !hasNoEnd(state);
  const violated = [...violations.map(({ rule }) => rule), ...(state.expectedChecks ?? [])];
  const isOfMoney = (rule: string): boolean => isSubjectOf(MONEY, { rule, harm: harmOf({ rule }) });
  const isVerified = tally.transfers > 0 && tally.verifications.ok > 0;
  const parts = [
    hasLength
      ? `${clock(nowUs - safety.fromUs)} of ${clock(safety.untilUs - safety.fromUs)}`
      : `${phase} ${clock(nowUs)}`,
    violations.length > 0 && INVALID,
    isVerified && !violated.some(isOfMoney) && 'money ✓',
    breaches > 0 && `${panics} in ${counted(breaches, 'breach')}`,
    ...timeLeft(state, rates),
    `${count(ok + fail + info)} ops`,
    counted(state.faults.acted, 'fault'),
    spilled + cancelled > 0 && `${count(spilled)} spilled, ${count(cancelled)} cancelled`,
  ];
  return parts.filter((part) => part !== false);
}

/** The worst news comes first, because a narrow terminal drops the last parts. */
function findings({ violations, breaches, findings = 0 }: RunState): string[] {
  const { spilled, cancelled, panicked } = breaches;
  const verdict = violations.length > 0 ? [INVALID] : [];
  if (findings > 0) verdict.push(counted(findings, 'finding'));
  if (spilled + cancelled + panicked === 0) return verdict;
  return [
    ...verdict,
    counted(panicked, 'panic'),
    `${count(spilled)} spilled, ${count(cancelled)} cancelled`,
  ];
}

/** Wall time until the verdict, as far as it can be estimated. */
function timeLeft(state: RunState, rates: Rates): string[] {
  const { meanSpeed, wallLeftMs, finalChecksMs, inFinalChecksMs } = rates;
  if (inFinalChecksMs !== undefined) {
    const leftMs = finalChecksMs - inFinalChecksMs;
    return leftMs > 0
      ? [`about ${span(1000 * leftMs)} left`]
      : [`final checks for ${span(1000 * inFinalChecksMs)} so far`];
  }
  const { nowUs, safety } = state;
  if (safety === undefined || nowUs >= safety.untilUs) return [];
  const isKnown = meanSpeed > 0 && !hasNoEnd(state);
  const byRunTimeUs = isKnown ? (safety.untilUs - nowUs) / meanSpeed : Number.POSITIVE_INFINITY;
  const loadUs = Math.max(0, Math.min(byRunTimeUs, wallLeftMs * 1000));
  if (!Number.isFinite(loadUs) || loadUs === 0) return [];
  return [
    state.events === 0
      ? `${span(loadUs)} until the final checks`
      : `${span(loadUs + 1000 * finalChecksMs)} left`,
  ];
}

function hasNoEnd({ safety }: RunState): boolean {
  return safety !== undefined && safety.untilUs - safety.fromUs >= OPEN_ENDED_US;
}

function position(state: RunState): string {
  const { nowUs, safety } = state;
  // Later phases have no fixed length.
  if (safety === undefined || nowUs >= safety.untilUs || hasNoEnd(state)) return clock(nowUs);
  const share = (nowUs - safety.fromUs) / Math.max(1, safety.untilUs - safety.fromUs);
  const percent = Math.floor(share * 100);
  return `${clock(nowUs)} of ${clock(safety.untilUs)} ${percent} %`;
}

export function describeViolation({ rule, cause, atUs }: RunState['violations'][number]): string {
  return `${rule} violated at ${clockMs(atUs)}: ${oneLine(cause)}`;
}
