/** Three seeded defects share a soak, and only one of its seeds loses a committed transfer. */

import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { beforeAll, expect, test } from 'vitest';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { withPage } from '../../testing/programs/browser.ts';

const DEFECTS = 'client.undeterminedAsFail,mem.spillFileLeak,raft.followerSkipsWrite';
const SOAK = ['soak', 'ledger', '--run-time=20s', '--jobs=1', '--no-shrink', `--bug=${DEFECTS}`];
const LOST = /committed transfer #\d+ is not in the table/i;

let folder = '';
let printed = '';
let report: SoakReport;

function wavetank(...args: string[]) {
  return execa(process.execPath, [PROGRAM, ...args], { cwd: folder, reject: false });
}

beforeAll(async () => {
  folder = mkdtempSync(join(tmpdir(), 'wavetank-harm-'));
  const { stdout, exitCode } = await wavetank(...SOAK, '--seeds=14..21', '--folder=night');
  expect(exitCode).toBe(1);
  printed = stdout;
  report = JSON.parse(readFileSync(join(folder, 'night', 'summary.json'), 'utf8'));
  return () => rmSync(folder, { recursive: true });
});

test('the summary begins with the lost transfer and its seed, and fits one screen', () => {
  const lines = printed.trimEnd().split('\n');
  expect(lines[0]).toBe('✗ invalid: lost data in seed 21');
  expect(lines.find((line) => line.startsWith('   '))).toMatch(LOST);
  expect(lines.length).toBeLessThanOrEqual(30);
  expect(printed).toMatch(/^ {3}repeat +.* replay (21|night\/runs\/21\/\S+)$/m);
});

test('its details say that replicas differed, count the seeds, and offer no lost data', () => {
  const verbose = readFileSync(join(folder, 'night', 'summary.txt'), 'utf8');
  expect(verbose).toMatch(/corrupt data in seeds? \d.*: .*state\.regions/);
  expect(printed).toMatch(/^money +✗ lost data, as in seed 21$/m);
  expect(verbose).toContain('  - "memory.baseline"');
  expect(verbose).not.toMatch(/^ {2}- "(ledger|truth|state\.regions)/m);
});

test('the top of its page links to the seed that lost the transfer', async () => {
  await withPage(async (page) => {
    await page.goto(pathToFileURL(join(folder, 'night', 'report.html')).href);
    expect(await page.locator('h1').textContent()).toBe('Lost data in seed 21');
    const failure = page.locator('.failure').first();
    expect(await failure.textContent()).toMatch(LOST);
    await failure.getByRole('link', { name: 'Open the report of seed 21' }).click();
    expect(await page.locator('.banner').textContent()).toMatch(LOST);
    expect(await page.locator('#harm').textContent()).toBe('lost data');
  });
});

test("a user's own lines accept the loss, but the result still begins with it", async () => {
  const entries = report.failures.flatMap(({ unexpected = [] }) => unexpected);
  const accepting = [...SOAK, '--seeds=21', `--expected-findings=${entries}`, '--keep-passing'];
  const { stdout, exitCode } = await wavetank(...accepting);
  expect([stdout.split('\n')[0], exitCode]).toEqual([
    '✓ valid: data was lost as expected in seed 21',
    0,
  ]);
  expect(stdout).not.toContain('conserved');
  const { stdout: listed } = await wavetank('report', '21', '--no-open');
  const saved = join(folder, listed.replace('report: ', ''), '..', 'run.json');
  const { summary }: { summary: RunSummary } = JSON.parse(readFileSync(saved, 'utf8'));
  expect(summary.cause).not.toContain('conserved');
});
