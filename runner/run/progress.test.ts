import { describe, expect, test } from 'vitest';
import { SECOND_US } from '../../base/time-units.ts';
import type { RunState } from '../phases/input-and-result.ts';
import { Tally } from '../phases/series.ts';
import { OPEN_ENDED_US } from '../settings/run-length.ts';
import { progressOn, replaceable } from './progress.ts';

function state(seconds: number): RunState {
  const tally = new Tally('ledger');
  tally.operations.ok = 1234;
  return {
    phase: 'safety',
    nowUs: seconds * SECOND_US,
    safety: { fromUs: 0, untilUs: 4000 * SECOND_US },
    tally,
    faults: { acted: 3, begun: 3, running: 1, planned: 34 },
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
      '✗ quota.no-panic violated at 0:01:01.000: it panicked\n',
      expect.stringContaining(' · ✗ invalid · 120 panics · 3 spilled, 0 cancelled · '),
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
      'to compare with the base: quota.no-panic violated at 0:00:00.000: it panicked\n',
      expect.not.stringContaining('invalid'),
    ]);
  });

  test('has the position, money, memory and the wall time within 80 columns', () => {
    const lines: string[] = [];
    let ms = 0;
    const stream = { isTTY: true, columns: 80, write: (text: string) => lines.push(text) };
    const progress = progressOn(stream, () => ms);
    const { tally } = state(0);
    tally.transfers = 1;
    tally.verifications.ok = 1;
    const breaches = { spilled: 935, cancelled: 1859, panicked: 0, interrupted: 6, completed: 0 };
    for (ms of [0, 1000]) progress.update({ ...state(ms / 100), tally, breaches });
    expect(lines[0]).toContain(
      '0:00:10 of 1:06:40 · money ✓ · no panic in 2,800 breaches · 6 min 39 s left',
    );
    ms = 2000;
    const cause = 'a wrong total '.repeat(9);
    const violations = [{ rule: 'ledger.total-zero', cause, atUs: 1 }] as const;
    progress.update({ ...state(20), tally, violations, breaches: { ...breaches, panicked: 2 } });
    expect(lines[1]).toMatch(/ (a|wrong|total)\n {2}(a|wrong|total) /);
    expect(lines[2]).toContain('0:00:20 of 1:06:40 · ✗ invalid · 2 panics in 2,802 breaches');
  });

  test('of a run for a wall time shows the wall time that is left', () => {
    const lines: string[] = [];
    let ms = 0;
    const progress = progressOn({ write: (text: string) => lines.push(text) }, () => ms, 65_000);
    const safety = { fromUs: 0, untilUs: OPEN_ENDED_US };
    for (ms of [0, 5000]) progress.update({ ...state(ms), safety });
    expect(lines[0]).toMatch(/^safety {3}1:23:20 · 1 min 00 s left · .* · 3 faults · /);
  });

  test('without a terminal is a plain line every few seconds', () => {
    expect(printed(false)).toEqual([
      'safety   0:41:40 of 1:06:40 62 % · 6 s left · 1,234 ok, 0 fail, 0 info · 0 verified · ' +
        '3 faults · 500,000 events/s · 500×\n',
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
    expect(at(14_000, final)).toMatch(/^liveness 1:08:20 · about 12 s left · /);
    expect(at(34_000, final)).toContain(' · final checks for 20 s so far · ');
  });

  test('never wraps: parts that do not fit are left out, the last one first', () => {
    const shown = (columns: number) =>
      replaceable(['safety 62 %', '1,234 ok', '500×'], { columns, write: () => 0 }).slice(5);
    expect([0, 80].map(shown)).toEqual(Array(2).fill('safety 62 % · 1,234 ok · 500×'));
    expect(shown(29)).toBe('safety 62 % · 1,234 ok');
    expect(shown(8)).toBe('safety ');
  });
});
