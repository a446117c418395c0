import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import { checkCommand } from './check-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-several-'));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => vi.restoreAllMocks());

function save(name: string, text: string): string {
  writeFileSync(join(folder, name), text);
  return join(folder, name);
}

const history = (read: string): string =>
  `0 :invoke :write 1\n0 :ok :write 1\n0 :invoke :read nil\n0 :ok :read ${read}\n`;
const prose = save('notes.txt', 'not a history\n');
const valid = save('valid.txt', history('1'));
const invalid = save('invalid.txt', history('"2\\n::error::x"'));

async function check(files: readonly string[], flags = {}) {
  const [stdout, stderr] = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, 'write').mockReturnValue(true),
  );
  const exitCode = await checkCommand(files, flags);
  return { exitCode, out: stdout?.mock.calls.join('') ?? '', err: stderr?.mock.calls.join('') };
}

test('an unreadable file is reported, and a later invalid one gives the exit code', async () => {
  const { exitCode, out, err } = await check([prose, invalid]);
  expect(err).toContain(`${prose}: no operations found`);
  expect(out).toContain(`invalid  ${invalid}`);
  expect(exitCode).toBe(1);
});

test('valid files beside an unreadable one do not give a valid result', async () => {
  const { exitCode, out } = await check([valid, prose], { json: true });
  expect(JSON.parse(out)).toMatchObject({
    verdict: 'unknown',
    histories: [{ verdict: 'valid' }],
    unreadable: [{ file: prose }],
  });
  expect(exitCode).toBe(2);
});

test('a line feed in a value does not start a line of the output', async () => {
  const { out } = await check([invalid]);
  expect(out).toContain('read 2 ::error::x');
  expect(out).not.toMatch(/^::error/m);
});
