import { setImmediate } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { whileProgressing } from './patient-scan.ts';

/** A scan that responds after an hour, and for which the stores read until that second. */
function scanReadingUntil(seconds: number, lines: string[]): Promise<string> {
  let nowUs = 0;
  let respond = (_: string): void => {};
  const scan = new Promise<string>((resolve) => {
    respond = resolve;
  });
  return whileProgressing('ADMIN CHECK TABLE t', scan, {
    readFlow: async () => String(Math.min(nowUs, seconds * 1e6)),
    nowUs: () => nowUs,
    async sleep(us) {
      nowUs += us;
      if (nowUs >= 3600e6) respond('ok');
      await setImmediate();
    },
    say: (line) => lines.push(line),
  });
}

test('a scan is awaited as long as the stores read, and says so', async () => {
  const lines: string[] = [];
  expect(await scanReadingUntil(3600, lines)).toBe('ok');
  expect(lines.at(-1)).toMatch(/^ADMIN CHECK TABLE t: 59 min.*still reading$/);
});

test('a scan times out two minutes after its last read', async () => {
  const lines: string[] = [];
  await expect(scanReadingUntil(600, lines)).rejects.toThrow('timed out');
  expect(lines.at(-1)).toMatch(/: 11 min 45 s, no reads for /);
});
