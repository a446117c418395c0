import { counted } from '../../base/counted.ts';
import { clock, clockMs, span } from '../../base/virtual-time.ts';
import { harmOf } from '../../checker/rows/catalogue.ts';
import { plainSentence } from '../../reports/failures/tell.ts';
import { abridged } from '../../reports/terminal/abridge.ts';
import { printable } from '../../reports/terminal/printable.ts';
import { wrap } from '../../reports/terminal/wrap.ts';
import { describeHarm } from '../../rules/harm.ts';
import type { RunState } from '../phases/input-and-result.ts';
import { OPEN_ENDED_US } from '../settings/run-length.ts';
import {
  ERASE_LINE,
  type ProgressPart,
  type ProgressStream,
  partsOfWork,
  progressLine,
  type WorkDone,
  widthOf,
} from './progress-line.ts';

/** A terminal line is rewritten this often; wall ms. */
const TERMINAL_MS = 100;
/** Without a terminal, lines become rarer as the run goes on; wall ms. */
const PLAIN = { leastMs: 5000, ofElapsed: 0.05, mostMs: 45_000 };
/** The result has the whole sentence of a violation, and the page every further one. */
const VIOLATION_CHARS = 120;

/**
 * The final checks of a simulation read its table about this many times as long as its setup took
 * to load and verify it. Measured on ledgers with an age of hours.
 */
const FINAL_CHECKS_PER_SETUP = 3;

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
  let shownMs = beganMs;
  /** When the safety phase was first seen, and where it was then. */
  let first: { readonly ms: number; readonly nowUs: number } | undefined;
  let finalFromMs: number | undefined;
  return {
    update(state) {
      for (const violation of state.violations.slice(printed)) {
        say(wrap(`${violationMark(hasBase)} ${describeViolation(violation)}`, widthOf(stream)));
        printed++;
      }
      const ms = now();
      if (state.safety !== undefined) first ??= { ms, nowUs: state.nowUs };
      if (state.phase === 'liveness') finalFromMs ??= ms;
      if (ms - shownMs < (isTerminal ? TERMINAL_MS : plainMs(ms))) return;
      shownMs = ms;
      const rates = {
        meanSpeed: first === undefined ? 0 : (state.nowUs - first.nowUs) / 1e3 / (ms - first.ms),
        wallLeftMs: wallLimitMs - (ms - (first?.ms ?? ms)),
        finalChecksMs:
          state.events === 0 ? 0 : FINAL_CHECKS_PER_SETUP * ((first?.ms ?? ms) - beganMs),
        inFinalChecksMs: finalFromMs === undefined ? undefined : ms - finalFromMs,
      };
      const isInvalid = state.violations.length > 0 && !hasBase;
      const parts = partsOfRun(activityOf(state), isInvalid, timeLeft(state, rates));
      stream.write(progressLine(parts, stream));
    },
    replaying(nowUs, untilUs) {
      const ms = now();
      if (untilUs !== replay?.untilUs) replay = { untilUs, fromMs: ms, shownMs: ms };
      if (ms - replay.shownMs < (isTerminal ? TERMINAL_MS : plainMs(ms))) return;
      replay.shownMs = ms;
      const leftUs = (1000 * (ms - replay.fromMs) * (untilUs - nowUs)) / nowUs;
      const parts = [
        `replaying ${clock(nowUs)} of ${clock(untilUs)}`,
        `${span(leftUs)} left`,
        'Ctrl-C skips it',
      ];
      stream.write(progressLine(parts, stream));
    },
    say,
    done() {
      if (isTerminal) stream.write(ERASE_LINE);
    },
  };
}

interface Rates {
  /** Virtual seconds per wall second since the faults began; 0 if that is not known. */
  readonly meanSpeed: number;
  /** Until the wall time limit; infinite without one. */
  readonly wallLeftMs: number;
  /** The estimated wall time of the final checks; 0 on real servers, which decide that. */
  readonly finalChecksMs: number;
  /** How long they have run; undefined before them. */
  readonly inFinalChecksMs: number | undefined;
}

/** What a run is doing. A worker sends it to its soak. */
export interface RunActivity extends WorkDone {
  readonly version: string;
  /** `27 %`, the time of a run without an end, or the phase before or after the workload. */
  readonly position: string;
  readonly findings: number;
  /** The fault that began last, and the number of all that are active; empty if none is. */
  readonly faults: readonly string[];
}

export function activityOf(state: RunState): RunActivity {
  const { tally, breaches, findings = 0 } = state;
  const active = state.activeFaults();
  const newest = active.at(-1);
  return {
    // Real servers list each component, and TiDB comes first.
    version: state.version.split(', ')[0] ?? '',
    position: positionOf(state),
    transfers: tally.transfers,
    operations: tally.operations.ok,
    breaches: Object.values(breaches).reduce((sum, times) => sum + times),
    panics: breaches.panicked,
    findings,
    faults: newest === undefined ? [] : [newest, counted(active.length, 'active fault')],
  };
}

export function partsOfRun(
  run: RunActivity,
  isInvalid: boolean,
  left: ProgressPart,
): ProgressPart[] {
  return [
    `${run.version} ${run.position}`,
    isInvalid && '✗ invalid',
    left,
    run.findings > 0 && counted(run.findings, 'finding'),
    ...partsOfWork(run),
    run.faults,
  ];
}

/** Wall time until the verdict, as far as it can be estimated. */
function timeLeft(state: RunState, rates: Rates): string[] {
  const { meanSpeed, wallLeftMs, finalChecksMs, inFinalChecksMs } = rates;
  if (inFinalChecksMs !== undefined) {
    const leftMs = finalChecksMs - inFinalChecksMs;
    return leftMs > 0
      ? [`about ${span(1000 * leftMs)} left`]
      : [`${span(1000 * inFinalChecksMs)} so far`];
  }
  const { nowUs, safety } = state;
  if (safety === undefined || nowUs >= safety.untilUs) return [];
  const isKnown = meanSpeed > 0 && !hasNoEnd(state);
  const byRunTimeUs = isKnown ? (safety.untilUs - nowUs) / meanSpeed : Number.POSITIVE_INFINITY;
  const loadUs = Math.max(0, Math.min(byRunTimeUs, wallLeftMs * 1000));
  if (!Number.isFinite(loadUs) || loadUs === 0) return [];
  return [
    state.events === 0
      ? `${span(loadUs)} of load left`
      : `${span(loadUs + 1000 * finalChecksMs)} left`,
  ];
}

function hasNoEnd({ safety }: RunState): boolean {
  return safety !== undefined && safety.untilUs - safety.fromUs >= OPEN_ENDED_US;
}

function positionOf(state: RunState): string {
  const { nowUs, safety, phase } = state;
  if (safety === undefined) return 'loading';
  if (phase !== 'safety' || nowUs >= safety.untilUs) return 'final checks';
  if (hasNoEnd(state)) return clock(nowUs);
  return `${Math.floor((100 * (nowUs - safety.fromUs)) / (safety.untilUs - safety.fromUs))} %`;
}

/** `lost data at 0:01:11.720: …`. */
export function describeViolation({ rule, cause, atUs }: RunState['violations'][number]): string {
  const sentence = abridged(plainSentence(cause), VIOLATION_CHARS);
  return `${describeHarm(harmOf({ rule }))} at ${clockMs(atUs)}: ${sentence}`;
}
