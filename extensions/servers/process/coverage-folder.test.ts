import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { CoverageFolder } from './coverage-folder.ts';
import { LiveCounters } from './live-counters.ts';

const READABLE_PID = 7;

test('a server may be killed without losing coverage once its counters are read and another has saved', () => {
  const folder = new CoverageFolder();
  onTestFinished(() => folder.remove());
  folder.launches = 3;
  folder.live = new LiveCounters([], { address: 0, bytes: 0 });
  vi.spyOn(folder.live, 'take').mockImplementation((pid) =>
    pid === READABLE_PID ? [] : undefined,
  );
  expect(folder.readBeforeKill(READABLE_PID)).toBe(false);

  writeFileSync(join(folder.path, 'covcounters.1'), '');
  expect(folder.readBeforeKill(READABLE_PID + 1)).toBe(false);
  expect(folder.lost).toBe(2);
  expect(folder.readBeforeKill(READABLE_PID)).toBe(true);
  expect(folder.lost).toBe(1);
});
