import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { afterAll, expect, test } from 'vitest';
import type { DocumentedSummary } from '../../commands/json-output.ts';
import { packageRoot } from '../../package-root.ts';
import { writeJsonTypes } from './write-json-types.ts';

const folder = mkdtempSync(join(tmpdir(), 'wavetank-json-types-'));
afterAll(() => rmSync(folder, { recursive: true }));
writeJsonTypes(packageRoot(), folder);
const text = readFileSync(join(folder, 'json.d.ts'), 'utf8');

test('the types of the JSON output compile on their own', async () => {
  const compiler = join(packageRoot(), 'node_modules', 'typescript-7', 'bin', 'tsc');
  const args = [compiler, '--noEmit', '--strict', '--lib', 'es2023', 'json.d.ts'];
  const { stdout, exitCode } = await execa(process.execPath, args, { cwd: folder, reject: false });
  expect([stdout, exitCode]).toEqual(['', 0]);
});

test('they keep their comments and literal values', () => {
  const schema: DocumentedSummary['schema'] = 'wavetank.run/1';
  expect(text).toMatch(/interface RunSummary extends RunResult [^}]*coverage\?: Coverage/);
  expect(text).toMatch(new RegExp(`interface RunResult [^}]*'${schema}'`));
  expect(text).toContain("type VerdictKind = 'valid' | 'unknown' | 'invalid';");
  expect(text).toContain('/** The worst verdict of all checks. */');
});
