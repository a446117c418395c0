import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { BUGS } from '../../cluster/shared/bugs.ts';
import { planProblems } from '../../nemesis/plan/plan-problems.ts';
import { topologyFor } from '../../runner/settings/options.ts';
import { BARE_REPORT } from '../../testing/samples/bare-report.ts';
import {
  describeFaults,
  fault,
  hot,
  type MutantRecipe,
  nameOf,
  optionsOf,
} from './mutant-recipe.ts';
import { MUTANT_RECIPES, WITHOUT_RECIPE } from './mutant-recipes.ts';
import { type MutantResult, type MutantsRequest, runMutants } from './mutants.ts';
import { renderMutantsMarkdown } from './mutants-markdown.ts';
import { composeMutantsReport } from './mutants-report.ts';
import { renderMutantsText } from './mutants-text.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wavetank-mutants-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

const PAUSED = [fault('pause', 'pd-0', [2, 12])];
const LIMIT: MutantRecipe = {
  bugs: ['sql.limitBeforeOrder'],
  group: 'client and sql',
  settings: hot(4),
  seeds: ['1', '2'],
};
const LEASE: MutantRecipe = {
  bugs: ['tso.twoLeaders'],
  group: 'pd and time',
  settings: hot(20),
  faults: PAUSED,
  seeds: ['1'],
};
const PAIR: MutantRecipe = { ...LEASE, bugs: ['pd.leaseTooLong', 'tso.twoLeaders'] };

/**
 * Runs recipes with a worker whose verdict depends on the defects that are on (`none` without any)
 * and its seed: `sql.limitBeforeOrder/2`. A run that is not in the table is valid.
 */
async function results(
  recipes: readonly MutantRecipe[],
  verdicts: Readonly<Record<string, string>>,
  request: Partial<MutantsRequest> = {},
): Promise<{ results: readonly MutantResult[]; calls: readonly string[] }> {
  const script = join(folder, 'worker.mjs');
  writeFileSync(script, `const VERDICTS = ${JSON.stringify(verdicts)};\n${WORKER}`);
  const runs = join(folder, 'runs');
  const all = await runMutants({
    recipes,
    jobs: 2,
    timeoutMs: 30_000,
    folder: runs,
    done: () => {},
    program: { file: process.execPath, before: [script] },
    stop: new AbortController().signal,
    ...request,
  });
  const calls = readdirSync(folder).filter((name) => name.startsWith('call-'));
  return { results: all, calls };
}

const WORKER = `
import { mkdirSync, mkdtempSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
process.on('message', (message) => {
if (message.jobs) return;
if (message === 'leave') return process.disconnect();
const { run: { seed, bugs }, out } = message.task;
mkdtempSync(join(dirname(fileURLToPath(import.meta.url)), 'call-'));
const verdict = VERDICTS[(bugs.join(',') || 'none') + '/' + seed] ?? 'valid';
if (verdict === 'crash') throw new RangeError('out of range');
const runDir = join(out, 'ledger', seed);
mkdirSync(runDir, { recursive: true });
const cause = verdict === 'valid' ? 'all checks passed' : 'tso.increasing: node 1 gave 7';
const checks = [{ name: 'cluster.invariants', rule: 'tso.increasing', verdict, cause, ops: [], atUs: 15_000_000 }];
const phases = [{ name: 'setup', fromUs: 0 }, { name: 'safety', fromUs: 10_000_000 }];
const summary = { schema: 'wavetank.run/1', verdict, cause, runDir, checks, wallSeconds: 2 };
const report = { ...${JSON.stringify(BARE_REPORT)}, summary, checks, phases };
writeFileSync(join(runDir, 'report.json'), JSON.stringify(report));
process.send({ answer: summary, residentBytes: 1000 });
});
`;

describe('a recipe', () => {
  test('kills with the first invalid seed, and reports the check and the time', async () => {
    const verdicts = { 'sql.limitBeforeOrder/1': 'valid', 'sql.limitBeforeOrder/2': 'invalid' };
    const { results: all } = await results([LIMIT], verdicts);
    const [result] = all;
    expect(result?.outcome).toBe('killed');
    expect(result?.tried.map(({ seed, verdict }) => [seed, verdict])).toEqual([
      ['1', 'valid'],
      ['2', 'invalid'],
    ]);
    expect(result?.tried[1]).toMatchObject({ check: 'tso.increasing', detectedUs: 5_000_000 });
    expect(result?.controls.map(({ seed, verdict }) => [seed, verdict])).toEqual([['2', 'valid']]);
    expect(composeMutantsReport(end(all))).toMatchObject({ exitCode: 0, killed: 1, folder: '' });
  });

  test('lets the defect survive if no seed is invalid, and lists the seeds tried', async () => {
    const { results: all } = await results([LIMIT], { 'sql.limitBeforeOrder/2': 'unknown' });
    expect(all[0]?.outcome).toBe('survived');
    expect(all[0]?.tried.map(({ verdict }) => verdict)).toEqual(['valid', 'unknown']);
    const report = composeMutantsReport(end(all));
    expect(report).toMatchObject({ exitCode: 1, survived: 1, folder: 'runs' });
    expect(renderMutantsText(report, { colour: false })).toMatch(
      /sql\.limitBeforeOrder: valid with the defect, .*\n {2}npx wavetank run ledger .*--seed=1/,
    );
  });

  test('proves nothing when its control is invalid too', async () => {
    const verdicts = { 'sql.limitBeforeOrder/1': 'invalid', 'none/1': 'invalid' };
    const { results: all } = await results([LIMIT], verdicts);
    const report = composeMutantsReport(end(all));
    expect(report).toMatchObject({ exitCode: 1, killed: 1, controls: { runs: 1, valid: 0 } });
    expect(renderMutantsText(report, { colour: false })).toMatch(/invalid in a control run/);
    // The run with the defect had the expected verdict, so only the control is saved.
    expect(readdirSync(join(folder, 'runs'))).toHaveLength(1);
  });

  test('is unsettled when its worker fails, and its exit code is not a pass', async () => {
    const { results: all } = await results([LIMIT], { 'sql.limitBeforeOrder/1': 'crash' });
    expect(all[0]?.outcome).toBe('unsettled');
    expect(all[0]?.tried[0]?.cause).toMatch(/out of range/);
    expect(composeMutantsReport(end(all)).exitCode).toBe(3);
  });

  test('with two defects also runs each alone, and both runs must be valid', async () => {
    const verdicts = {
      'pd.leaseTooLong,tso.twoLeaders/1': 'invalid',
      'tso.twoLeaders/1': 'invalid',
    };
    const { results: all } = await results([PAIR], verdicts);
    expect(all[0]?.controls.map(({ bugs, verdict }) => [bugs, verdict])).toEqual([
      [[], 'valid'],
      [['pd.leaseTooLong'], 'valid'],
      [['tso.twoLeaders'], 'invalid'],
    ]);
    expect(composeMutantsReport(end(all)).exitCode).toBe(1);
  });

  test('shares identical runs with other recipes, and writes its plan to a file', async () => {
    const invalid = {
      'tso.twoLeaders/1': 'invalid',
      'pd.leaseTooLong,tso.twoLeaders/1': 'invalid',
    };
    const { results: all, calls } = await results([LEASE, PAIR], invalid);
    expect(all.map(({ adversity }) => adversity)).toEqual(['pause pd-0', 'pause pd-0']);
    // Two runs with all defects, one shared control, and `pd.leaseTooLong` alone; the run of
    // `tso.twoLeaders` alone is shared too.
    expect(calls).toHaveLength(4);
    expect(all[0]?.tried[0]?.command).toMatch(/--plan=.*plan\.yaml/);
  });

  test('that is interrupted is unsettled', async () => {
    const { results: all } = await results([LIMIT], {}, { stop: AbortSignal.abort() });
    expect(all[0]).toMatchObject({ outcome: 'unsettled', tried: [{ verdict: 'stopped' }] });
  });
});

describe('the table of recipes', () => {
  test('lists each defect exactly once, with a recipe or with its test', () => {
    const names = MUTANT_RECIPES.map(nameOf);
    expect(new Set(names).size).toBe(names.length);
    const shown = new Set<string>(MUTANT_RECIPES.flatMap(({ bugs }) => bugs));
    const elsewhere = Object.keys(WITHOUT_RECIPE);
    expect(elsewhere.filter((name) => shown.has(name))).toEqual([]);
    expect([...shown, ...elsewhere].sort()).toEqual(Object.keys(BUGS).sort());
  });

  test.each(MUTANT_RECIPES.map((recipe) => [nameOf(recipe), recipe] as const))(
    '%s has a valid plan',
    (_, recipe) => {
      const options = optionsOf(recipe, '1', recipe.bugs);
      const plan = options.plan ?? { faults: [] };
      expect(planProblems(plan, topologyFor(options), options.runTimeUs)).toEqual([]);
    },
  );

  test('describes the faults of a recipe', () => {
    const faults = [fault('scheduler', 'pd', [1, 2], { scheduler: 'random-merge-scheduler' })];
    expect(describeFaults({ ...LIMIT, faults: [...faults, ...PAUSED] })).toBe(
      'random-merge-scheduler, pause pd-0',
    );
    expect(describeFaults(LIMIT)).toBe('none');
  });
});

test('the document has a line for each recipe and each defect without one', async () => {
  const { results: all } = await results([LIMIT], { 'sql.limitBeforeOrder/1': 'invalid' });
  const elsewhere = [{ name: 'raft.late-good-night', text: 'its golden tests' }];
  const notes = { broken: BUGS, elsewhere, neverAlone: { 'raft.lease': 'it is redundant' } };
  const text = renderMutantsMarkdown(composeMutantsReport(end(all)), notes);
  expect(text).toContain(
    '| `sql.limitBeforeOrder` | killed | tso.increasing | none | 5 s | valid |',
  );
  expect(text).toContain('- `sql.limitBeforeOrder`: LIMIT is applied before ORDER BY');
  expect(text).toContain('- `raft.late-good-night`: its golden tests');
});

test('the document separates checks that detect nothing from those never alone', async () => {
  const { results: all } = await results([LIMIT], { 'sql.limitBeforeOrder/1': 'invalid' });
  const report = {
    ...composeMutantsReport(end(all)),
    neverAlone: ['tso.increasing', 'raft.lease'],
  };
  const text = renderMutantsMarkdown(report, { broken: BUGS, elsewhere: [], neverAlone: {} });
  expect(text).toContain('- `tso.increasing`: detects 1 defect\n- `raft.lease`: detects no defect');
});

function end(all: readonly MutantResult[]) {
  return {
    results: all,
    folder: 'runs',
    wallSeconds: 3,
    versions: { wavetank: '0.0.0', node: '20' },
  };
}
