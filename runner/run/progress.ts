import { counted } from '../../base/counted.ts';
import { clock, clockMs, span } from '../../base/virtual-time.ts';
import { harmOf } from '../../checker/rows/catalogue.ts';
import { plainSentence } from '../../reports/failures/tell.ts';
import { abridged } from '../../reports/terminal/abridge.ts';
import { printable } from '../../reports/terminal/printable.ts';
import { wrap } from '../../reports/terminal/wrap.ts';
import { describeHarm } from '../../rules/harm-words.ts';
import type { RunState } from '../phases/input-and-result.ts';
import {
  ERASE_LINE,
  type ProgressPart,
  type ProgressStream,
  partsOfWork,
  progressLine,
  type WorkDone,
  widthOf,
} from './progress-line.ts';
import { positionOf, TimeLeft } from './time-left.ts';

/** A terminal line is rewritten this often; wall ms. */
const TERMINAL_MS = 100;
/** Without a terminal, lines become rarer as the run goes on; wall ms. */
const PLAIN = { leastMs: 5000, ofElapsed: 0.05, mostMs: 45_000 };
/** The result has the whole sentence of a violation, and the page every further one. */
const VIOLATION_CHARS = 120;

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
  const estimate = new TimeLeft(beganMs, wallLimitMs);
  return {
    update(state) {
      for (const violation of state.violations.slice(printed)) {
        say(wrap(`${violationMark(hasBase)} ${describeViolation(violation)}`, widthOf(stream)));
        printed++;
      }
      const ms = now();
      estimate.observe(state, ms);
      if (ms - shownMs < (isTerminal ? TERMINAL_MS : plainMs(ms))) return;
      shownMs = ms;
      const isInvalid = state.violations.length > 0 && !hasBase;
      const parts = partsOfRun(activityOf(state), isInvalid, estimate.describe(state, ms));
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

/** `lost data at 0:01:11.720: …`. */
export function describeViolation({ rule, cause, atUs }: RunState['violations'][number]): string {
  const sentence = abridged(plainSentence(cause), VIOLATION_CHARS);
  return `${describeHarm({ harm: harmOf({ rule }), rule })} at ${clockMs(atUs)}: ${sentence}`;
}
