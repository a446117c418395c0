import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import type { RunState } from '../phases/input-and-result.ts';
import { Tally } from '../phases/series.ts';
import { OPEN_ENDED_US } from '../settings/run-length.ts';
import { progressOn } from './progress.ts';
import { progressLine } from './progress-line.ts';

function state(seconds: number): RunState {
  const tally = new Tally('ledger');
  tally.operations.ok = 1234;
  return {
    phase: 'safety',
    nowUs: seconds * SECOND_US,
    safety: { fromUs: 0, untilUs: 4000 * SECOND_US },
    tally,
    faults: { acted: 3, begun: 3, running: 1, planned: 34 },
    version: 'v8.5.0',
    activeFaults: () => ['kill tikv-1'],
    events: seconds * 1000,
    breaches: { spilled: 0, cancelled: 0, panicked: 0, interrupted: 0, completed: 0 },
    violations: [],
    resultSoFar: () => expect.unreachable(),
  };
}

/** Output when a state is shown every wall second, one virtual quarter hour apart. */
function printed(isTTY: boolean): string[] {
  const lines: string[] = [];
  let ms = 0;
  const stream = { isTTY, write: (text: string) => lines.push(text) };
  const progress = progressOn(stream, () => ms);
  for (let step = 1; step <= 6; step++) {
    ms = step * 1000;
    progress.update(state(step * 500));
  }
  progress.say('a word');
  progress.done();
  return lines;
}

describe('progress', () => {
  test('prints a violation once, when it is found, and counts panics from then on', () => {
    const lines: string[] = [];
    let ms = 0;
    const progress = progressOn({ write: (text: string) => lines.push(text) }, () => ms);
    const violations = [
      { rule: 'quota.no-panic', cause: 'it panicked', atUs: 61 * SECOND_US },
    ] as const;
    const breaches = { spilled: 3, cancelled: 0, panicked: 120, interrupted: 0, completed: 0 };
    for (ms of [1, 2, 5000]) progress.update({ ...state(62), violations, breaches });
    expect(lines).toEqual([
      '✗ a panic at 0:01:01.000: it panicked\n',
      expect.stringMatching(/ · ✗ invalid · .*120 panics · /),
    ]);
  });

  test('calls no run invalid before its comparison with a base', () => {
    const lines: string[] = [];
    let ms = 0;
    const stream = { write: (text: string) => lines.push(text) };
    const progress = progressOn(stream, () => ms, undefined, true);
    const violations = [{ rule: 'quota.no-panic', cause: 'it panicked', atUs: 0 }] as const;
    for (ms of [1, 5000]) progress.update({ ...state(62), violations });
    expect(lines).toEqual([
      'to compare with the base: a panic at 0:00:00.000: it panicked\n',
      expect.not.stringContaining('invalid'),
    ]);
  });

  test('has the version, the time left, transfers, breaches and the fault in 80 columns', () => {
    const lines: string[] = [];
    let ms = 0;
    const stream = { isTTY: true, columns: 80, write: (text: string) => lines.push(text) };
    const progress = progressOn(stream, () => ms);
    const { tally } = state(0);
    tally.transfers = 801_442;
    const breaches = { spilled: 935, cancelled: 1859, panicked: 0, interrupted: 6, completed: 0 };
    for (ms of [0, 1000]) progress.update({ ...state(ms / 100), tally, breaches });
    expect(lines[0]?.slice(5)).toBe(
      'v8.5.0 0 % · 6 min 39 s left · 801k transfers · 2,800 breaches · kill tikv-1',
    );
    ms = 2000;
    const cause = 'a wrong total '.repeat(8);
    const violations = [{ rule: 'ledger.total-zero', cause, atUs: 1 }] as const;
    progress.update({ ...state(20), tally, violations, breaches: { ...breaches, panicked: 2 } });
    expect(lines[1]).toMatch(/ (a|wrong|total)\n {2}(a|wrong|total) /);
    expect(lines[2]).toContain('v8.5.0 0 % · ✗ invalid · 6 min 38 s left · 2 panics');
  });

  test('of a run for a wall time shows the wall time that is left', () => {
    const lines: string[] = [];
    let ms = 0;
    const progress = progressOn({ write: (text: string) => lines.push(text) }, () => ms, 65_000);
    const safety = { fromUs: 0, untilUs: OPEN_ENDED_US };
    for (ms of [0, 5000]) progress.update({ ...state(ms), safety });
    expect(lines[0]).toMatch(/^v8.5.0 1:23:20 · 1 min 00 s left · /);
  });

  test('without a terminal is a plain line every few seconds', () => {
    expect(printed(false)).toEqual([
      'v8.5.0 62 % · 6 s left · 1,234 operations · kill tikv-1\n',
      'a word\n',
    ]);
  });

  test('on a terminal is one line that is overwritten, and erased at the end', () => {
    const lines = printed(true);
    expect(lines).toHaveLength(8);
    expect(lines.every((line) => line.startsWith('\r\u001b[2K'))).toBe(true);
    expect(lines.slice(0, 6).some((line) => line.includes('\n'))).toBe(false);
    expect(lines.at(-1)).toBe('\r\u001b[2K');
  });

  test('counts the final checks in its estimate, and says so once they exceed it', () => {
    const lines: string[] = [];
    let ms = 0;
    const progress = progressOn({ write: (text) => lines.push(text) }, () => ms);
    const at = (nowMs: number, now: RunState): string | undefined => {
      ms = nowMs;
      progress.update(now);
      return lines.at(-1);
    };
    at(4000, state(1));
    expect(at(9000, state(2000.5))).toContain(' · 17 s left · ');
    const final = { ...state(4100), phase: 'liveness' } as const;
    expect(at(14_000, final)).toMatch(/^v8.5.0 final checks · about 12 s left · /);
    expect(at(34_000, final)).toContain('final checks · 20 s so far · ');
  });

  test('leaves out a part that does not fit, unless it has a shorter form', () => {
    const parts = ['62 %', '1,234 transfers', ['clock skew of tikv-1', '1 fault']];
    const shown = (columns: number) => progressLine(parts, { columns, write: () => 0 });
    expect([80, 40, 20].map(shown)).toEqual([
      '62 % · 1,234 transfers · clock skew of tikv-1\n',
      '62 % · 1,234 transfers · 1 fault\n',
      '62 % · 1 fault\n',
    ]);
  });

  test('never goes a minute without a line in a run of hours', () => {
    const times = [0];
    let ms = 0;
    const progress = progressOn({ write: () => times.push(ms) }, () => ms);
    for (; ms < 3 * 3_600_000; ms += 1000) progress.update(state(1));
    const gaps = times.slice(1).map((time, at) => time - (times[at] ?? 0));
    expect(Math.max(...gaps, ms - (times.at(-1) ?? 0))).toBeLessThan(60_000);
  });
});
