/** Formats virtual time consistently across logs, charts and plans. */

import { SECOND_US } from './time-units.ts';

function two(n: number): string {
  return String(n).padStart(2, '0');
}

/** A time as `h:mm:ss`, truncated to the second; `us` counts from the start of the run. */
export function clock(us: number): string {
  const sign = us < 0 ? '-' : '';
  const seconds = Math.floor(Math.abs(us) / SECOND_US);
  const minutes = Math.floor(seconds / 60);
  return `${sign}${Math.floor(minutes / 60)}:${two(minutes % 60)}:${two(seconds % 60)}`;
}

/** A time as `h:mm:ss.mmm`, for operations and log lines. */
export function clockMs(us: number): string {
  const ms = Math.floor((Math.abs(us) % SECOND_US) / 1000);
  return `${clock(us)}.${String(ms).padStart(3, '0')}`;
}

/** A duration in at most two units: `850 µs`, `12.5 ms`, `42 s`, `2 min 03 s`, `1 h 05 min`. */
export function span(us: number): string {
  if (us < 1000) return `${Math.round(us)} µs`;
  if (us < 999_950) return `${Math.round(us / 100) / 10} ms`;
  const tenths = Math.round(us / 100_000);
  if (tenths < 600) return `${tenths / 10} s`;
  const seconds = Math.round(us / SECOND_US);
  const minutes = Math.floor(seconds / 60);
  if (minutes < 60) return `${minutes} min ${two(seconds % 60)} s`;
  return `${Math.floor(minutes / 60)} h ${two(minutes % 60)} min`;
}

const UNITS: readonly (readonly [name: string, us: number])[] = [
  ['h', 3600 * SECOND_US],
  ['m', 60 * SECOND_US],
  ['s', SECOND_US],
  ['ms', 1000],
  ['us', 1],
];

/** A duration as a flag takes it, without rounding: `1h30m`, `1m37s`, `0s`. */
export function formatDuration(us: number): string {
  let rest = us;
  let text = '';
  for (const [name, size] of UNITS) {
    const count = Math.floor(rest / size);
    rest -= count * size;
    if (count > 0) text += `${count}${name}`;
  }
  return text === '' ? '0s' : text;
}

/** The µs of `0:37:12.123`, `37:12` or `12.5`. */
export function parseClock(text: string): number {
  return Math.round(text.split(':').reduce((sum, part) => sum * 60 + Number(part), 0) * 1e6);
}
