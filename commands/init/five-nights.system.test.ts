import { copyFileSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, inject, test } from 'vitest';
import { parse, stringify } from 'yaml';
import { packageRoot } from '../../package-root.ts';
import { causesOf } from '../../reports/store-index/causes.ts';
import { nightGrid } from '../../reports/store-index/night-grid.ts';
import { readStore } from '../../runner/soak/results-folder/read-store.ts';
import { ActRepository, type WorkflowRun } from '../../testing/actions/act.ts';
import { temporaryFolder } from '../../testing/commands/temporary-folder.ts';
import { WORKFLOW } from '../../testing/commands/workflow-steps.ts';

const HEALTHY = readFileSync(join(packageRoot(), 'examples/tickets.mjs'), 'utf8');
const DEFECTIVE = HEALTHY.replace(' FOR UPDATE', '');
const SCENARIOS = ['our-changing', 'our-stable', 'long-ledger', 'all-cases', 'known-panic'];
const SUBJECT = 'nightly Wavetank soak failed';

/** Gives each scenario of `init` one short seed. The cases of the project get their races. */
function shortened(config: string): string {
  const file = parse(config);
  const racing = { nemesis: 'none', ledger: { concurrency: 4, 'txn-mode': 'pessimistic' } };
  for (const [name, { case: tested }] of Object.entries<{ case: string }>(file.scenarios)) {
    if (name === 'known-panic') continue;
    const load = name.startsWith('our-')
      ? racing
      : { nemesis: 'none', cluster: { scale: '1/1024' } };
    file.scenarios[name] = { case: tested, 'run-time': '1s', runs: 1, ...load };
  }
  return stringify(file);
}

/** A project with two cases, which has done what `init` lists. Its soaks take seconds. */
async function project(): Promise<ActRepository> {
  const repository = new ActRepository(temporaryFolder());
  const file = (name: string): string => join(repository.checkout, name);
  copyFileSync(inject('tarball'), file('wavetank.tgz'));
  writeFileSync(file('package.json'), '{}');
  writeFileSync(file('.gitignore'), 'node_modules/\nstore/\n');
  for (const name of ['changing.mjs', 'stable.mjs']) writeFileSync(file(name), HEALTHY);
  await repository.run('git', 'init');
  await repository.run('npm', 'install', '--save-dev', './wavetank.tgz');
  await repository.run('npx', 'wavetank', 'init');
  const [config, workflow] = [file('harness.config.yaml'), file(WORKFLOW)];
  writeFileSync(config, shortened(readFileSync(config, 'utf8')));
  writeFileSync(workflow, readFileSync(workflow, 'utf8').replace('--seeds', '--no-shrink --seeds'));
  return repository;
}

interface Night extends WorkflowRun {
  /** A pattern for its date and its commit, as a summary names them. */
  readonly name: string;
}

async function nightOf(repository: ActRepository, code: string, seed: number): Promise<Night> {
  writeFileSync(join(repository.checkout, 'changing.mjs'), code);
  const commit = await repository.commit(`Change the case before night ${seed}`);
  const run = await repository.night({});
  const hasDefect = code === DEFECTIVE;
  expect([run.hasPassed, run.failedSteps], run.log).toEqual(
    hasDefect ? [false, ['soak']] : [true, []],
  );
  const verdicts = [...run.summary.matchAll(/^\| (.) \| \*\*([\w-]+)\*\*/gm)];
  const failed = verdicts
    .filter(([, sign]) => sign !== '✓')
    .map(([, sign, name]) => `${sign} ${name}`);
  expect(failed).toEqual(hasDefect ? ['✗ our-changing'] : []);
  expect(verdicts.map(([, , name]) => name)).toEqual(expect.arrayContaining(SCENARIOS));
  expect(run.summary).toContain(`gh run download ${seed} --name wavetank`);
  return { ...run, name: `[\\d-]{10} \\(commit ${commit.slice(0, 8)}\\)` };
}

/** What the index of its artifact shows. */
function indexOf({ artifact }: Night): { verdicts: string[]; novelties: string[] } {
  const index = readStore(artifact);
  return {
    verdicts: nightGrid(index).nights.map(({ verdict }) => verdict),
    novelties: causesOf(index.runs, index.soaks).map(({ novelty }) => novelty),
  };
}

test('under act, five nights call a defect new, then known, then not seen', async () => {
  const repository = await project();

  const first = await nightOf(repository, HEALTHY, 1);
  expect(first.summary).toMatch(/^### ✓ valid: .*The history has no earlier night/s);
  const second = await nightOf(repository, HEALTHY, 2);
  expect(second.summary).toMatch(/^### ✓ valid: .*\nTrend: /s);
  expect(second.issueTitle).toBeUndefined();

  const third = await nightOf(repository, DEFECTIVE, 3);
  expect(third.issueTitle).toBe(`A wrong answer in seed 3000000: the ${SUBJECT} (1 new failure)`);
  for (const text of [third.summary, third.post])
    expect(text).toMatch(/^### ✗ invalid: a wrong answer.*drawn twice.*\nNew; .*--seed=3000000 /s);
  expect(indexOf(third).novelties).toEqual(['new']);

  const fourth = await nightOf(repository, DEFECTIVE, 4);
  expect(fourth.issueTitle).toBe(
    `A wrong answer in seed 4000000: the ${SUBJECT} (1 known failure)`,
  );
  for (const text of [fourth.summary, fourth.post, ...indexOf(fourth).novelties])
    expect(text).toMatch(new RegExp(`^known since ${third.name}`, 'im'));

  const fifth = await nightOf(repository, HEALTHY, 5);
  expect(fifth.issueTitle).toBe(`The ${SUBJECT}: passed last night`);
  for (const text of [fifth.summary, fifth.post])
    expect(text).toMatch(new RegExp(`^### ✓ valid: .*Not seen since ${fourth.name}`, 's'));
  expect(indexOf(fifth)).toEqual({
    verdicts: ['valid', 'valid', 'invalid', 'invalid', 'valid'],
    novelties: [''],
  });
  const { rows } = nightGrid(readStore(fifth.artifact));
  const cellsOf = (name: string) =>
    rows.find(({ job }) => job === name)?.cells.map((one) => one?.verdict);
  expect(cellsOf('our-changing')).toEqual(['valid', 'valid', 'invalid', 'invalid', 'valid']);
  expect(cellsOf('long-ledger')).toEqual(Array(5).fill('valid'));
});
