import { printable } from '../../reports/text/printable.ts';
import { clock, span } from '../../reports/virtual-time.ts';
import { count } from '../../reports/wording.ts';
import type { RunState } from '../simulation/simulation.ts';

/** A terminal line is rewritten this often; wall ms. */
const TERMINAL_MS = 100;
/** Without a terminal a line is printed this often; wall ms. */
const PLAIN_MS = 5000;
const ERASE_LINE = '\r\u001b[2K';
const BETWEEN = ' · ';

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
  /** After each step; prints at most once per interval. */
  update(state: RunState): void;
  /** Prints a separate line. */
  say(text: string): void;
  done(): void;
}

/** Prints nothing. */
export const SILENT: Progress = { update() {}, say() {}, done() {} };

export function progressOn(stream: ProgressStream, now = () => performance.now()): Progress {
  const isTerminal = stream.isTTY === true;
  const intervalMs = isTerminal ? TERMINAL_MS : PLAIN_MS;
  let last = { ms: now(), events: 0, nowUs: 0 };
  /** When the safety phase was first seen, and where it was then. */
  let first: { readonly ms: number; readonly nowUs: number } | undefined;
  return {
    update(state) {
      const ms = now();
      if (state.safety !== undefined) first ??= { ms, nowUs: state.nowUs };
      if (ms - last.ms < intervalMs) return;
      const seconds = (ms - last.ms) / 1000;
      const parts = describe(state, {
        eventsPerSecond: (state.events - last.events) / seconds,
        speed: (state.nowUs - last.nowUs) / 1e6 / seconds,
        meanSpeed: first === undefined ? 0 : (state.nowUs - first.nowUs) / 1e3 / (ms - first.ms),
      });
      last = { ms, events: state.events, nowUs: state.nowUs };
      stream.write(isTerminal ? replaceable(parts, stream) : `${parts.join(BETWEEN)}\n`);
    },
    say(text) {
      stream.write(`${isTerminal ? ERASE_LINE : ''}${printable(text)}\n`);
    },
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
}

function describe(state: RunState, rates: Rates): string[] {
  const { tally, faults } = state;
  const { ok, fail, info } = tally.operations;
  const now = faults.running > 0 ? ` (${faults.running} now)` : '';
  return [
    `${state.phase.padEnd(8)} ${position(state)}`,
    ...timeLeft(state, rates.meanSpeed),
    `${count(ok)} ok, ${count(fail)} fail, ${count(info)} info`,
    `${tally.verifications.ok} verified`,
    `faults ${faults.begun}/${faults.planned}${now}`,
    // On real servers there are no events to count, and time is wall time.
    ...(state.events === 0
      ? []
      : [
          `${count(Math.round(rates.eventsPerSecond))} events/s`,
          `${count(Math.round(rates.speed))}×`,
        ]),
  ];
}

/** Wall time until the end of the phase with faults; what follows is short. */
function timeLeft({ nowUs, safety }: RunState, meanSpeed: number): string[] {
  if (safety === undefined || nowUs >= safety.untilUs || !(meanSpeed > 0)) return [];
  return [`${span((safety.untilUs - nowUs) / meanSpeed)} left`];
}

function position({ nowUs, safety }: RunState): string {
  if (safety === undefined) return clock(nowUs);
  // Later phases have no fixed length.
  if (nowUs >= safety.untilUs) return clock(nowUs);
  const share = (nowUs - safety.fromUs) / Math.max(1, safety.untilUs - safety.fromUs);
  const percent = Math.floor(share * 100);
  return `${clock(nowUs)} of ${clock(safety.untilUs)} ${percent} %`;
}
