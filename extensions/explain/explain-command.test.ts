import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { afterAll, afterEach, expect, test, vi } from 'vitest';
import {
  type Command,
  type CommandRunner,
  unknownCommand,
} from '../../testing/golden/golden-command.ts';
import { runGoldenScripts } from '../../testing/golden/golden-script.ts';
import { explainCommand } from './explain-command.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-explain-'));
afterAll(() => rmSync(folder, { recursive: true }));
afterEach(() => vi.restoreAllMocks());

function save(name: string, content: string | Uint8Array): string {
  writeFileSync(join(folder, name), content);
  return join(folder, name);
}

async function explain(files: readonly string[]) {
  const [stdout, stderr] = [process.stdout, process.stderr].map((stream) =>
    vi.spyOn(stream, 'write').mockClear().mockReturnValue(true),
  );
  const exitCode = await explainCommand(files, {});
  const [out = '', err = ''] = [stdout, stderr].map((spy) =>
    spy?.mock.calls.join('').replaceAll(`${folder}/`, ''),
  );
  return { exitCode, out, err };
}

/** `@01:30.000 WARN …` abbreviates the time, level and caller of an entry. */
const ENTRY = /^@(\S+) (\w+) /;

/**
 * `> line` appends to the file that the prefix names. `explain` explains all files, then removes
 * them.
 */
class ExplainScript implements CommandRunner {
  private readonly files = new Map<string, string>();

  async run(command: Command): Promise<string> {
    if (command.name === '>') {
      const name = `${command.prefix ?? 'tidb'}.log`;
      const line = command.raw.replace(ENTRY, '[2026/05/01 10:$1 +00:00] [$2] [file.go:1] ');
      this.files.set(name, `${this.files.get(name) ?? ''}${line}\n`);
      return '';
    }
    if (command.name !== 'explain') return unknownCommand(command);
    const { out, err } = await explain([...this.files].map(([name, text]) => save(name, text)));
    this.files.clear();
    return `${err}${out}`.trimEnd();
  }
}

runGoldenScripts(new URL('testdata/', import.meta.url), () => new ExplainScript());

const QUIET = '[2026/05/01 10:00:00.000 +00:00] [INFO] [file.go:1] ["new connection"]\n';

test('a missing file is reported, the others are read, and there is no all-clear', async () => {
  const { exitCode, out, err } = await explain([join(folder, 'gone.log'), save('a.log', QUIET)]);
  expect(err).toContain('no file gone.log');
  expect(out).toContain('no memory incident in the part that could be read');
  expect(exitCode).toBe(2);
});

test('a file that is not a log is skipped, unless it is the only one', async () => {
  const notes = save('notes.txt', 'hello\n');
  const { exitCode, err } = await explain([notes, save('a.log', QUIET)]);
  expect(err).toContain("notes.txt: no line is in TiDB's log format");
  expect(exitCode).toBe(0);
  await expect(explain([notes])).rejects.toThrow("no line is in TiDB's log format");
});

test('a line over the limit is rejected with the limit', async () => {
  const member = gzipSync(Buffer.alloc(2 ** 20, 'a'));
  const file = save('long.log.gz', Buffer.concat(Array(65).fill(member)));
  await expect(explain([file])).rejects.toThrow('a line exceeds the limit of 64 MiB');
});
