import { appendFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { execa } from 'execa';
import { beforeEach, expect, test } from 'vitest';
import { renderHtml } from '../../reports/html/html.ts';
import { renderText } from '../../reports/text/text.ts';
import { WAVETANK_DEFECT } from '../../reports/wording/expected.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { adviceOf } from '../../runner/soak/summary/expected-findings.ts';
import { adviceIn } from '../../testing/advice/accepted-entries.ts';
import { PROGRAM } from '../../testing/commands/program.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { shareBrowser } from '../../testing/programs/shared-browser.ts';
import { reportInMemory } from '../../testing/runs/failure-in-memory.ts';
import { SAMPLE_RESULTS } from '../../testing/samples/sample-soak.ts';
import { saveNight } from '../../testing/samples/saved-night.ts';
import { renderSoakText } from '../soak/soak-text.ts';

const withPage = shareBrowser();

let cwd = '';
beforeEach(() => {
  cwd = temporaryFolder();
});

async function wavetank(command: string, ...flags: string[]) {
  const words = [PROGRAM, ...command.split(' '), '--nemesis=none', ...flags];
  const { exitCode, all } = await execa(process.execPath, words, { cwd, all: true, reject: false });
  const page = resolve(cwd, [...all.matchAll(/^report: (.*)/gm)].at(-1)?.[1] ?? '');
  const read = (name: string): string => readFileSync(join(page, '..', name), 'utf8');
  return { exitCode, text: all, lines: all.match(/^ {2}- ".*/gm) ?? [], page, read };
}

function configure(lines: readonly string[], file = 'harness.config.yaml'): void {
  writeFileSync(join(cwd, file), ['expected-findings:', ...lines].join('\n'));
}

async function expectOnPage(path: string, text: string): Promise<void> {
  await withPage(async (page) => {
    await page.goto(pathToFileURL(path).href);
    expect(await page.locator('main').textContent()).toContain(text);
  });
}

const UNLOCKED = 'bank --run-time=1s --read-lock=none --txn-mode=pessimistic --concurrency=8';
const WRONG_TOTAL = 'bank.balances: wrong-total';

test.each([
  [`run ${UNLOCKED} --seed=1`, 'run.json'],
  [`soak ${UNLOCKED} --accounts=4 --seeds=1 --no-shrink`, 'summary.json'],
])(
  'a line that a user writes accepts the corrupt data of %s, which stays visible',
  async (command, json) => {
    const lines = [`  - "${WRONG_TOTAL}"`];
    expect(await wavetank(command)).toMatchObject({ exitCode: 1, lines: [] });
    expect((await wavetank(command, `--expected-findings=${WRONG_TOTAL}`)).exitCode).toBe(0);
    configure(lines, 'other.yaml');
    expect((await wavetank(command, '--config=other.yaml')).exitCode).toBe(0);

    configure(lines);
    const { exitCode, text, read, page } = await wavetank(command);
    expect(exitCode).toBe(0);
    expect(text).toContain(`expected  ${WRONG_TOTAL}`);
    expect(text).toMatch(/^✓ valid: data was corrupted as expected/m);
    expect(text).not.toMatch(/✗|--config/);
    expect(read(json)).toMatch(/"expected":[^}]*wrong-total/);
    expect(read('junit.xml')).toMatch(/<skipped message="expected.*wrong-total/);
    await expectOnPage(page, `expected${WRONG_TOTAL}`);
  },
);

test('a soak goes on after an expected invariant, and finds the loss behind it', async () => {
  const { exitCode, text } = await wavetank(
    'soak ledger --run-time=1m --seeds=1 --no-shrink --bug=tso.windowTooLong,sql.insertLost',
    '--expected-findings=tso.window',
  );
  expect(exitCode).toBe(1);
  expect(text).toMatch(/^✗ invalid: lost data/m);
  expect(text).toMatch(/^expected +tso\.window/m);
});

test.each(['run ledger --seed=1', 'soak ledger --seeds=1 --no-shrink'])(
  'the advice of %s can be appended to the file of init, night after night',
  async (command) => {
    await execa(process.execPath, [PROGRAM, 'init'], { cwd });
    const night = (bugs: string) =>
      wavetank(`${command} --preset=hot --run-time=1s --concurrency=2 --bug=${bugs}`);
    for (const bugs of ['tso.windowTooLong', 'tso.windowTooLong,txn.ttlIgnoresAge']) {
      const failed = await night(bugs);
      expect(failed.exitCode).toBe(1);
      await expectOnPage(failed.page, adviceIn(failed.text).trim());
      appendFileSync(join(cwd, 'harness.config.yaml'), adviceIn(failed.text));
      const { exitCode, text } = await night(bugs);
      expect(exitCode).toBe(0);
      expect(text).toMatch(/^money +✓ conserved in \d+ transfers/m);
    }
  },
);

test('one defect of memory control is one cause, and each signature needs its line', async () => {
  const command =
    'soak memory --run-time=2s --seeds=1 --no-shrink --tidb-version=v8.5.0 --bug=mem.cancelUntyped';
  const failed = await wavetank(command);
  expect(failed.text).toContain('(1 distinct failure)');
  expect(failed.text).not.toContain(WAVETANK_DEFECT);
  const panic = '  - "session panic: untyped cancellation"';
  expect(failed.lines).toContain(panic);
  await expectOnPage(failed.page, panic.trim());
  expect(failed.lines).toContain('  - "quota.clean-cancel: 1105"');
  configure([panic]);
  const { exitCode, lines } = await wavetank(command);
  expect([exitCode, lines.toSorted()]).toEqual([
    1,
    failed.lines.filter((line) => line !== panic).sort(),
  ]);
  configure(failed.lines);
  expect((await wavetank(command)).exitCode).toBe(0);
});

const HEALTHY = resolveOptions(
  'ledger',
  { preset: 'hot', runTimeUs: 1e6, accounts: 4, concurrency: 2, quotaProbe: 'off', nemeses: [] },
  () => '1',
);

test('money is not called conserved after an expected violation of the ledger', async () => {
  const expected = [{ signature: 'ledger.total-zero', cause: 'summed to 1' }];
  const report = await reportInMemory(HEALTHY, (check) =>
    check.name === 'ledger.total-zero' ? { ...check, expected } : check,
  );
  const text = renderText(report, { colour: false, verbose: true });
  expect(text).toMatch(/^money +a wrong answer \(accepted\)$/m);
  expect(text).not.toContain('conserved');
});

test('a run and a soak say that a failure without a defect is one of Wavetank', async () => {
  const run = await reportInMemory(HEALTHY, (check) =>
    check.name === 'errors.explained' ? { ...check, verdict: 'invalid', cause: '9005' } : check,
  );
  const seeds = SAMPLE_RESULTS.map((one) =>
    one.seed === '10' ? { ...one, ...adviceOf([run.summary]) } : one,
  );
  const soak = saveNight(cwd, 20, seeds);
  expect([run.summary.exitCode, soak.exitCode]).toEqual([1, 1]);
  expect(renderText(run, { colour: false })).toContain(WAVETANK_DEFECT);
  const unwrapped = renderSoakText(soak, { colour: false }).replaceAll('\n  ', ' ');
  expect(unwrapped).toContain(`seed 10: ${WAVETANK_DEFECT}`);
  writeFileSync(join(cwd, 'run.html'), renderHtml(run));
  await expectOnPage(join(cwd, 'run.html'), WAVETANK_DEFECT);
  await expectOnPage(soak.page ?? '', WAVETANK_DEFECT);
});
