import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import type { RunSummary } from '../../reports/model/run-summary.ts';
import type { ShrinkReport } from '../../reports/model/shrink-report.ts';
import { runsIn } from '../../runner/store/run-folder.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { shareBrowser } from '../../testing/programs/shared-browser.ts';

const withPage = shareBrowser();

const folder = mkdtempSync(join(tmpdir(), 'wavetank-new-loss-'));
afterAll(() => rmSync(folder, { recursive: true }));

const HARMLESS = 'pd.operatorCountLeaks';
const LOSS = { harm: 'lost data' };
const LOAD = ['--run-time=20s', '--transfers-per-second=10', '--nemesis=shuffle-leader-scheduler'];

const wavetank = (...args: string[]) =>
  execa(process.execPath, [PROGRAM, ...args], { cwd: folder, reject: false });

function soak(name: string, seeds: string, bugs: string) {
  const flags = [`--seeds=${seeds}`, `--bug=${bugs}`, `--folder=store/soak/${name}`];
  return wavetank('soak', 'ledger', ...LOAD, ...flags, '--jobs=1', '--no-shrink');
}

function summaryIn(run: string): RunSummary {
  return JSON.parse(readFileSync(join(run, 'run.json'), 'utf8')).summary;
}

describe('a lost transfer beside a harmless known defect', () => {
  let [printed, run] = ['', ''];
  beforeAll(async () => {
    await soak('first', '1..2', HARMLESS);
    printed = (await soak('second', '4', `${HARMLESS},sql.insertLost`)).stdout;
    [run = ''] = runsIn(join(folder, 'store/soak/second/runs/4'));
  });

  test('is new', () => {
    expect(printed.split('\n')[0]).toBe('✗ invalid: lost data in seed 4; 1 new failure, 1 known');
  });

  test('decides its run, whose evidence does not blame the known defect', () => {
    const { check, headline, violations = [] } = summaryIn(run);
    expect(violations.map(({ rule }) => rule)).toContain('state.pd.accounting');
    expect(check).toMatch(/^ledger\./);
    expect(headline?.evidence?.component).not.toBe('pd');
    expect(headline?.suspect).toBeUndefined();
    expect(headline?.sentence).toContain('but sent none of them to the stores');
    expect(violations.filter(({ isTraced, component }) => isTraced && component === 'pd')).toEqual(
      [],
    );
  });

  test.each(['soak/second/report.html', 'index.html'])(
    'has its own cause and a short command in %s',
    async (file) => {
      await withPage(async (page) => {
        await page.goto(pathToFileURL(join(folder, 'store', file)).href);
        // biome-ignore lint/performance/useDomNodeTextContent: folded text must not count as shown.
        const shown = await page.locator('.failure').first().innerText();
        expect(shown).toContain('but sent none of them to the stores');
        expect(shown).toContain('npx wavetank replay store/soak/second/runs/4/ledger/');
        expect(shown).not.toContain('--nemesis');
      });
    },
  );

  test('has appeared in the comparison of the two nights', async () => {
    const soaks = ['store/soak/first', 'store/soak/second'];
    const { stdout } = await wavetank('report', ...soaks, '--no-open', '--json');
    expect(JSON.parse(stdout).failures).toMatchObject([
      { change: 'appeared', harms: expect.arrayContaining([expect.objectContaining(LOSS)]) },
      { change: 'remains' },
    ]);
  });

  test('is what `shrink` keeps', async () => {
    const { stdout } = await wavetank('shrink', run, '--jobs=1', '--json');
    const shrunk: ShrinkReport = JSON.parse(stdout);
    expect(shrunk).toMatchObject({ check: 'ledger.acked-present', ...LOSS });
    const { seededDefects, violations } = summaryIn(join(run, shrunk.report ?? '', '..'));
    expect(seededDefects?.map(({ name }) => name)).toEqual(['sql.insertLost']);
    expect(violations).toContainEqual(expect.objectContaining(LOSS));
  });
});
