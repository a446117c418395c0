import { execFileSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, test } from 'vitest';
import { systemProgram } from '../../testing/programs/system-package.ts';
import { checkHistory } from './check-history.ts';
import { STRONGEST } from './check-options.ts';
import { historyChunks } from './history-files.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-check-'));
afterAll(() => rmSync(folder, { recursive: true }));

test.each([
  ['zstd', 'zstd'],
  ['xz', 'xz-utils'],
  ['bzip2', 'bzip2'],
])('an error in a file compressed by %s ends the check', async (program, packageName) => {
  const torn = '{:type :ok, :f :read, :process 0, :value [1 2}\n'.repeat(4000);
  const packed = new Uint8Array(
    execFileSync(systemProgram(program, packageName), ['-c'], { input: torn }),
  );
  const file = join(folder, `history.${program}`);
  const checked = async (bytes: Uint8Array) => {
    writeFileSync(file, bytes);
    return checkHistory(file, historyChunks(file), { model: STRONGEST });
  };
  await expect(checked(packed)).rejects.toThrow('line 1: unmatched "}"');
  const broken = packed.subarray(0, 8);
  await expect(checked(broken)).rejects.toThrow(`${program} cannot decompress`);
});
