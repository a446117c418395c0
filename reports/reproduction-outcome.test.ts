import { expect, test } from 'vitest';
import type { LineRun, MemoryLineKind } from '../runner/reproduce/memory-lines.ts';
import { logLines } from './reproduction-outcome.ts';

function line(kind: MemoryLineKind, detail = ''): LineRun {
  return { kind, words: kind, count: 1, first: '', detail };
}

test('lines that come round again are shown once, with how often they came again', () => {
  const round = [line('spill-groups', 'at 0.86 × quota'), line('cop-process'), line('spill-rows')];
  const lines = [line('delegate'), ...round, ...round, ...round, line('panic')];
  expect(logLines(lines)).toEqual([
    'delegate',
    'spill-groups: at 0.86 × quota',
    'cop-process',
    'spill-rows',
    'the 3 lines above, 2 more times',
    'panic',
  ]);
});

test('a log without rounds is shown line by line', () => {
  const lines = [line('spill-rows'), line('expensive'), line('panic'), line('failed')];
  expect(logLines(lines)).toEqual(['spill-rows', 'expensive', 'panic', 'failed']);
});
