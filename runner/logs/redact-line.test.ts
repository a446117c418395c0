import { expect, test } from 'vitest';
import { redactLine, redactQuotedEntry } from './redact-line.ts';

const HEAD = '[2025/01/02 03:04:05.678 +00:00] [WARN] [session.go:1]';

test.each([
  [`[failed] [conn=7] [sql="SELECT \\"Tulip\\" + 4111"]`, '[conn=7] [sql="SELECT ? + ?"]'],
  [`[failed] [err="[kv:1062]Duplicate entry 'it's Tulip' for key 't.a'"]`, "for key 't.a'"],
  ['[failed] [err="Tulip\\nmain.f(4111)\\n\\t/a/b.go:3"]', 'main.f(...)\\n\\t/a/b.go:3'],
  [`["CRUCIAL OPERATION"] [query="ALTER TABLE t ADD a TEXT DEFAULT 'Tulip'"]`, 'DEFAULT ?'],
  ['["split region"] [region_id=9] [key=54756C6970] [handle=4111]', '[region_id=9] [key=?]'],
  ['["unknown to this release"] ["new field"="a ] Tulip"]', '["new field"=?]'],
  ['["request failed: key Tulip, i/o timeout"]', 'i/o timeout'],
  [`[failed] [sql="SELECT 'Tul`, '[sql="SELECT ?"]'],
])('the entry %s loses its values, and keeps %s', (entry, kept) => {
  const line = redactLine(`${HEAD} ${entry}`);
  expect(line).not.toMatch(/Tul|4111|54756C/);
  expect(line).toContain(HEAD);
  expect(line).toContain(kept);
});

test.each([
  ['panic: cannot read Tulip', 'panic: [redacted]'],
  ['goroutine 5 [running]:', 'goroutine 5 [running]:'],
  ['main.(*Sort).Next(0x4111)', 'main.(*Sort).Next(...)'],
  ['\t/a/sort.go:31 +0x1d', '\t/a/sort.go:31'],
])('the output %j becomes %j', (line, redacted) => {
  expect(redactLine(line)).toBe(redacted);
});

test('a sentence that quotes an entry ends before its statement', () => {
  const sentence = `its log says: [failed] [conn=7] [sql="SELECT 'Tulip'"]`;
  expect(redactQuotedEntry(sentence)).toBe('its log says: [failed] [conn=7] [redacted]');
});
