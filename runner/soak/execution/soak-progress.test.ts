import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { sampleResult } from '../../../testing/samples/sample-soak.ts';
import { SoakSummary } from '../summary/soak-summary.ts';
import { describeSeed } from './running-seeds.ts';
import { type SoakProgress, soakProgressOn } from './soak-progress.ts';

beforeEach(() => {
  vi.useFakeTimers();
});
afterEach(() => {
  vi.useRealTimers();
});

/** Output during a soak of ten seeds, one of which finished in an earlier session. */
function printed(
  isTTY: boolean,
  act: (progress: SoakProgress) => void,
  forMs?: number,
  hasBase?: boolean,
): string[] {
  const lines: string[] = [];
  const stream = { isTTY, write: (text: string) => lines.push(text) };
  const progress = soakProgressOn(stream, () => Date.now(), forMs, hasBase);
  progress.begin(new SoakSummary([sampleResult('1')]), 9);
  act(progress);
  progress.done();
  return lines;
}

function fewSeeds(progress: SoakProgress): void {
  for (const seed of ['2', '3']) {
    progress.started(seed);
    vi.advanceTimersByTime(10_000);
    progress.ended(seed, sampleResult(seed));
  }
  progress.started('4');
  progress.started('5');
  vi.advanceTimersByTime(10_000);
}

const ACTIVITY = {
  ...{ version: 'v8.5.0', position: '50 %', findings: 0, faults: ['kill tikv-1'] },
  ...{ transfers: 900, operations: 950, breaches: 10, panics: 0 },
};

function longSeed(progress: SoakProgress): void {
  const hourUs = 3_600_000_000;
  const state = describeSeed('2', 0.5, {
    phase: 'safety',
    runTimeUs: 6 * hourUs,
    activity: ACTIVITY,
    breaches: { spilled: 7, cancelled: 2, panicked: 1, interrupted: 0, completed: 0 },
    violations: [{ rule: 'quota.no-panic', cause: 'a session panicked', atUs: 3 * hourUs }],
  });
  progress.started('2');
  for (let i = 0; i < 3; i++) {
    vi.advanceTimersByTime(10_000);
    progress.reached(state);
  }
}

describe('the progress of a soak', () => {
  test('without a terminal is a periodic plain line with the seeds done and the time left', () => {
    expect(printed(false, fewSeeds)).toEqual(['3/10 seeds · 1 min 45 s left · 2 running\n']);
  });

  test('shows the step of a seed that is being compared with a base', () => {
    const breaches = { spilled: 0, cancelled: 0, panicked: 0, interrupted: 0, completed: 0 };
    const comparing = 'repeating seed 2 on the base, for at most 4 min';
    const run = { phase: 'liveness', runTimeUs: 1, breaches, violations: [], comparing } as const;
    const lines = printed(false, (progress) => {
      progress.started('2');
      progress.reached(describeSeed('2', 1, { ...run, activity: ACTIVITY }));
      vi.advanceTimersByTime(30_000);
    });
    expect(lines.join('')).toContain(`  seed 2 · v8.5.0 ${comparing}`);
  });

  test('on a terminal is one line that is updated in place and cleared at the end', () => {
    const lines = printed(true, fewSeeds);
    expect(lines.length).toBeGreaterThan(50);
    expect(lines.every((line) => line.startsWith('\r\u001b[2K'))).toBe(true);
    expect(lines.some((line) => line.includes('\n'))).toBe(false);
    expect(lines.at(-1)).toBe('\r\u001b[2K');
  });

  test('tells a failure at once and only once, with a command if its run was not saved', () => {
    const failed = { outcome: 'invalid', check: 'ledger.acked-present', cause: 'a\nb' } as const;
    const lines = printed(false, (progress) => {
      for (const seed of ['7', '8'])
        progress.ended(seed, sampleResult(seed, { ...failed, signature: failed.check }));
    });
    expect(lines).toEqual([
      '✗ seed 7: lost data: a b\n',
      '  run it again: npx wavetank run ledger --seed=7\n',
      '✗ seed 8: lost data, as in seed 7\n',
    ]);
  });

  test('breaks a failure between words on a terminal', () => {
    let text = '';
    const write = (more: string): void => {
      text += more;
    };
    soakProgressOn({ isTTY: true, columns: 20, write }, () => 0).say(
      'the statement returned nothing',
    );
    expect(text).toContain('the statement\n  returned nothing\n');
  });

  test('uses the time limit if that comes before the last seed', () => {
    const [line] = printed(false, fewSeeds, 60_000);
    expect(line).toMatch(/ · 30 s left · /);
  });

  test('says that it is finishing once its time is up', () => {
    expect(printed(false, fewSeeds, 20_000)[0]).toMatch(/ · finishing · /);
  });

  test('shows how far a long seed has come, and its first violation once, when it happens', () => {
    expect(printed(false, longSeed).join('')).toBe(
      '✗ seed 2: a panic at 3:00:00.000: a session panicked\n' +
        '1/10 seeds · time left unknown · 1 running\n' +
        '  seed 2 · v8.5.0 50 % · ✗ invalid · 900 transfers · 10 breaches · kill tikv-1\n',
    );
  });

  test('calls no seed invalid before its comparison with a base', () => {
    const text = printed(false, longSeed, undefined, true).join('');
    expect(text).toContain('to compare with the base: seed 2: a panic');
    expect(text).not.toContain('✗');
  });

  test('on a terminal erases the lines of long seeds too', () => {
    expect(printed(true, longSeed).at(-1)).toBe('\r\u001b[2K\u001b[A\u001b[2K');
  });

  test('says so while the remaining time is unknown', () => {
    const [line] = printed(false, () => vi.advanceTimersByTime(30_000));
    expect(line).toBe('1/10 seeds · time left unknown · 0 running\n');
  });

  test('leaves no timer behind', () => {
    printed(true, fewSeeds);
    expect(vi.getTimerCount()).toBe(0);
  });
});

test('scenarios have a time left only once those that run for a time have begun', () => {
  const lines = printed(false, (progress) => {
    progress.begin(new SoakSummary(), Number.POSITIVE_INFINITY, false);
    fewSeeds(progress);
    progress.endsIn(90_000);
    vi.advanceTimersByTime(30_000);
  });
  expect(lines.at(0)).toMatch(/^2 seeds · time left unknown/);
  expect(lines.at(-1)).toMatch(/^2 seeds · 1 min 00 s left/);
});
