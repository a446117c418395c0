import { expect, test } from 'vitest';
import { lineAges } from './log-clock.ts';

test('a line has the age of its own timestamp, and a stack that of its entry', () => {
  const ageOf = lineAges(Date.parse('2026-12-29T10:00:00Z'));
  expect(ageOf('tidb-0', '[2026/12/29 17:58:00.250 +08:00] [WARN] [conn.go:1] [x]')).toBe(119_750);
  expect(ageOf('pd-0', 'pd-1  | {"level":"INFO","time":"2026/12/29 09:59:59.000 +00:00"}')).toBe(
    1000,
  );
  expect(ageOf('tidb-0', 'goroutine 1 [running]:')).toBe(119_750);
  expect(ageOf('mariadb-0', '2026-12-29 11:59:00 0 [Note] no zone')).toBeUndefined();
});
