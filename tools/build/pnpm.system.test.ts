import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, inject, onTestFinished, test } from 'vitest';
import type { RunSummary } from '../../reports/model/run-summary.ts';

test('under pnpm, which wraps the command in a script, a run writes its report', async () => {
  const cwd = mkdtempSync(join(tmpdir(), 'wavetank-pnpm-'));
  onTestFinished(() => rmSync(cwd, { recursive: true }));
  const pnpm = (...args: string[]) =>
    execa('npx', ['--yes', '--prefer-offline', 'pnpm@10', ...args], { cwd });
  writeFileSync(join(cwd, 'package.json'), '{}');
  await pnpm('add', '--offline', '--store-dir=packages', inject('tarball'));
  const flags = ['--run-time=10ms', '--nemesis=none', '--seed=1', '--json'];
  const { stdout } = await pnpm('exec', 'wavetank', 'run', 'bank', ...flags);
  const { verdict, report }: RunSummary = JSON.parse(stdout);
  expect(verdict).toBe('valid');
  expect(report).toMatch(/report\.html$/);
  expect(existsSync(join(cwd, report))).toBe(true);
});
