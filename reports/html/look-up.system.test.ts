/** A reader's way through the pages of real results: from the index to a transfer, and back. */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { gzipSync } from 'node:zlib';
import { execa } from 'execa';
import type { Page } from 'playwright-core';
import { afterAll, beforeAll, expect, test } from 'vitest';
import type { Op } from '../../checker/history.ts';
import type { ReadValue, TransferValue } from '../../checker/ledger/ledger-ops.ts';
import { describeHarm } from '../../rules/harm-words.ts';
import { readStoredReport } from '../../runner/report/stored-report.ts';
import type { SoakReport } from '../../runner/soak/summary/soak-report.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { openTab } from '../../testing/programs/open-tab.ts';
import { shareBrowser } from '../../testing/programs/shared-browser.ts';
import type { HarmSummary } from '../model/failure-group.ts';
import { renderHtml } from './html.ts';

const withPage = shareBrowser();
const LOAD = ['--accounts=200', '--concurrency=4', '--transfers-per-second=100'];
const SHORT = [...LOAD, '--preset=hot', '--nemesis=none', '--quota-probe=off', '--run-time=1s'];
const DEFECT = '--bug=sql.insertLost';

let cwd = '';
let folder = '';
/** The committed transfers that the final read lacks, by the history alone. */
let lost: (Op & { readonly value: TransferValue })[] = [];

beforeAll(async () => {
  cwd = mkdtempSync(join(tmpdir(), 'wavetank-look-up-'));
  const { stdout } = await wavetankIn(cwd, 'run', 'ledger', ...SHORT, DEFECT, '--seed=1', '--json');
  folder = join(cwd, JSON.parse(stdout).runDir);
  const lines = readFileSync(join(folder, 'history-000.ndjson'), 'utf8').trim().split('\n');
  const history = lines.map((line) => JSON.parse(line));
  const reads = history.filter(({ f }) => f === 'read');
  const groups = new Set(reads.flatMap(({ value }) => (value as ReadValue).groups));
  lost = history.filter(
    ({ f, outcome, value }) => f === 'transfer' && outcome === 'ok' && !groups.has(value.group),
  );
});

afterAll(() => rmSync(cwd, { recursive: true, force: true }));

const open = (page: Page, path: string, fragment = '') =>
  page.goto(pathToFileURL(path).href + fragment);
const numbersIn = (page: Page) =>
  expect.poll(() => page.locator('.operation > summary > b').allTextContents());
const textOf = (page: Page, selector: string) =>
  expect.poll(async () => (await page.locator(selector).allTextContents()).join('|'));

test('every lost transfer is linked, and opens with its statements', () =>
  withPage(async (page) => {
    const numbers = lost.map(({ index }) => `#${index}`);
    expect(numbers.length).toBeGreaterThan(1);
    await open(page, join(folder, 'report.html'));
    await textOf(page, '#affected').toContain(`${numbers.length} transfers are affected`);
    await textOf(page, '#affected').toContain(numbers.join(' '));
    await page.getByRole('link', { name: numbers.at(-1) as string, exact: true }).press('Enter');
    await numbersIn(page).toEqual(numbers.slice(-1));
    await textOf(page, '.operation-details pre').toContain(lost.at(-1)?.value.group);
    await page.getByRole('button', { name: 'Replay it' }).press('Enter');
    await textOf(page, '.operation-details td.wide').toMatch(
      new RegExp(`^BEGIN → ok.*INSERT INTO .*${lost.at(-1)?.value.group}.*COMMIT → ok$`),
    );
  }));

test('a lost transfer is found by its number, its account and its start_ts', () =>
  withPage(async (page) => {
    const { index, value, startTs } = lost[1] as (typeof lost)[number];
    await open(page, join(folder, 'report.html'));
    await openTab(page, 'Operations');
    const search = (words: string) => page.getByLabel('Filter operations').fill(words);
    await search(`transfer #${index}`);
    await numbersIn(page).toEqual([`#${index}`]);
    await search(`acc${value.b}`);
    await textOf(page, '.operation .what').toContain(`acc${value.b} to acc${value.a}`);
    await numbersIn(page).toContain(`#${index}`);
    await search(`start_ts ${startTs}`);
    await numbersIn(page).toEqual([`#${index}`]);
    await expect.poll(async () => page.url()).toContain('find=start_ts');
    await page.reload();
    await numbersIn(page).toEqual([`#${index}`]);
  }));

test('a page with a part of the history says so, and opens the history files', () =>
  withPage(async (page) => {
    const [path, packed] = [join(cwd, 'part.html'), join(cwd, 'history-000.ndjson.gz')];
    writeFileSync(path, renderHtml(readStoredReport(folder)));
    writeFileSync(packed, gzipSync(readFileSync(join(folder, 'history-000.ndjson'))));
    await open(page, path, '#operations&find=%230');
    await textOf(page, '#operations-extent').toContain('only some of the run’s operations');
    await page.locator('input[type=file]').setInputFiles(join(folder, 'plan.yaml'));
    await textOf(page, '#operations-extent').toContain('plan.yaml is not a history file');
    await page.locator('input[type=file]').setInputFiles(packed);
    await numbersIn(page).toEqual(['#0']);
  }));

test('a page that is cut short says so', () =>
  withPage(async (page) => {
    const html = readFileSync(join(folder, 'report.html'), 'utf8');
    const path = join(cwd, 'cut.html');
    writeFileSync(path, html.slice(0, html.indexOf('id="data"') + 100));
    await open(page, path);
    await page.getByText('This file is cut short').waitFor();
    writeFileSync(path, html.slice(0, html.indexOf('id="operations"') + 100));
    await page.reload();
    await openTab(page, 'Operations');
    await page.getByText('The file is damaged or cut short').waitFor();
  }));

test('links lead from the index to a seed and back, and from the first run to the index', async () => {
  const defect = ['--bug=txn.commitsAtStart', '--async-commit=off', '--one-phase-commit=off'];
  const failing = ['bank', '--run-time=1s', '--nemesis=none', ...defect];
  const args = [PROGRAM, 'soak', ...failing, '--seeds=1', '--no-shrink', '--json'];
  // A soak starts its workers from the built program.
  const { stdout } = await execa(process.execPath, args, { cwd, reject: false });
  const soak: SoakReport = JSON.parse(stdout);
  const [{ harm, rule }] = soak.harms as [HarmSummary];
  await withPage(async (page) => {
    const follow = async (name: string | RegExp, title: RegExp): Promise<void> => {
      await page.getByRole('link', { name, exact: true }).first().click();
      await expect.poll(() => page.title()).toMatch(title);
    };
    await open(page, join(folder, 'report.html'));
    await follow('all results', /^Runs and soaks/);
    await follow(/^soak of bank.*invalid$/, /soak of bank/);
    await openTab(page, 'Seeds');
    for (const [words, seeds] of [
      [describeHarm({ harm, rule }), '1'],
      ['valid', ''],
      [rule, '1'],
    ]) {
      await page.getByLabel('Filter seeds').fill(words as string);
      await textOf(page, '#finished td.num').toBe(seeds);
    }
    await follow('1', /seed 1/);
    await follow('soak', /soak of bank/);
    expect(page.url()).toContain(soak.folder);
    await follow('all results', /^Runs and soaks/);
  });
});
