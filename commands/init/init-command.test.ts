import { execFileSync } from 'node:child_process';
import {
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, isAbsolute, join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { packageRoot } from '../../package-root.ts';
import { readConfig, resolve } from '../../runner/request/resolve.ts';
import { FINAL_WAITS_US } from '../../runner/settings/final-waits.ts';
import { AUDITED_SEED_LIMITS } from '../../runner/settings/servers-target.ts';
import { optionsOfSeed } from '../../runner/soak/generate-run.ts';
import { entriesOf } from '../../runner/soak/scenarios/planned.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { wholeProgram } from '../../testing/commands/whole-program.ts';
import { imitateTidb } from '../../testing/commands/workflow-steps.ts';
import { readArguments } from '../flags/arguments.ts';
import { ISSUE_RUN } from '../reproduce/issue-32624.ts';
import { resolveSoak } from '../soak/resolve-soak.ts';

function git(...args: readonly string[]): void {
  const author = ['-c', 'user.name=test', '-c', 'user.email=test@example.com'];
  execFileSync('git', [...author, ...args], { cwd: project, stdio: 'ignore' });
}

const WORKFLOW = '.github/workflows/wavetank-nightly.yml';

let project = '';
const at = (path: string): string => join(project, path);
beforeEach(() => {
  project = mkdtempSync(join(tmpdir(), 'wavetank-init-'));
});
afterEach(() => {
  rmSync(project, { recursive: true });
});

describe('wavetank init', () => {
  test('writes a configuration that Wavetank reads, and a workflow', async () => {
    expect(await wavetankIn(project, 'init')).toMatchObject({ exitCode: 0, stderr: '' });
    expect(await wavetankIn(project, 'plan')).toMatchObject({ exitCode: 0, stderr: '' });
    expect(readdirSync(project).sort()).toEqual(['.github', 'harness.config.yaml']);
    expect(Object.keys(parse(readFileSync(at(WORKFLOW), 'utf8')).jobs)).toEqual(['soak', 'notify']);
  });

  test('for real servers, expects the known defects, and soaks new seeds on them', async () => {
    expect(await wavetankIn(project, 'init', '--target=local')).toMatchObject({ exitCode: 0 });
    const { settings } = await readConfig(at('harness.config.yaml'));
    expect(settings).toMatchObject({ target: 'local', expectedFindings: ['known-tidb-defects'] });
    expect(settings.profile).toBeUndefined();
    expect(commandsOf(at(WORKFLOW))).toMatchObject([
      ['soak', undefined, { seeds: '7000000..7000009' }],
    ]);
  });

  test('for real servers, a night has time for the checks of the last seeds', async () => {
    await wavetankIn(project, 'init', '--target=local');
    const { scenarios = [] } = await readConfig(at('harness.config.yaml'));
    const lastSeedMs = AUDITED_SEED_LIMITS.leastSeedMs + FINAL_WAITS_US / 1000;
    const neededMs = scenarios.reduce((sum, { forMs = 0 }) => sum + forMs + lastSeedMs, 0);
    const [job] = jobsOf(at(WORKFLOW));
    const limits = job?.steps.flatMap((step) => step['timeout-minutes'] ?? []).map(scheduled) ?? [];
    expect(limits).toHaveLength(1);
    expect(limits[0]).toBeGreaterThan(neededMs / 60_000);
    expect(scheduled(job?.['timeout-minutes'])).toBeGreaterThan(Number(limits[0]));
  });

  test('follows the target of an existing configuration, and says what that lacks', async () => {
    writeFileSync(at('harness.config.yaml'), 'target: local');
    expect((await wavetankIn(project, 'init')).stdout).toContain('to do: add known-tidb-defects');
    expect(readFileSync(at(WORKFLOW), 'utf8')).toContain('tiup install');
    // Without scenarios, the soak would run indefinitely.
    expect(readFileSync(at(WORKFLOW), 'utf8')).toContain("inputs.for || '30m'");
  });

  test('saves results beside a source folder that is called store', async () => {
    mkdirSync(at('store'));
    writeFileSync(at('store/store.go'), 'package store');
    git('init');
    git('add', '.');
    expect((await wavetankIn(project, 'init')).stdout).toContain('add wavetank-results/ to');
    expect((await readConfig(at('harness.config.yaml'))).settings.out).toBe(at('wavetank-results'));
    expect(readFileSync(at(WORKFLOW), 'utf8')).not.toMatch(/\bstore\b/);
  });

  test('without code of the project, says what the simulated night does not test', async () => {
    const { stdout } = await wavetankIn(project, 'init');
    expect(stdout).toContain("tests Wavetank's model, not a TiDB build.");
    const example = join(packageRoot(), 'examples/nightly.yml');
    await expect(readFileSync(at(WORKFLOW), 'utf8')).toMatchFileSnapshot(example);
  });

  test("soaks the project's cases and applications, but no test and no dependency", async () => {
    const ownCase = "import { defineCase } from 'wavetank';\nexport default defineCase({});";
    const files = {
      'chaos/stock.mjs': ownCase,
      'stock.ts':
        "import { defineApp } from 'wavetank/app';\nconst app = defineApp({});\nexport default app;",
      'chaos/stock.test.mjs': ownCase,
      'chaos/notes.mjs': ownCase.replace(/^/gm, '// '),
      'node_modules/wavetank/tickets.mjs': ownCase,
    };
    for (const [path, text] of Object.entries(files)) {
      mkdirSync(dirname(at(path)), { recursive: true });
      writeFileSync(at(path), text);
    }
    const { stdout } = await wavetankIn(project, 'init');
    expect(stdout).toContain('The night tests ./chaos/stock.mjs, ./stock.ts, and ');
    const { scenarios = [] } = await readConfig(at('harness.config.yaml'));
    expect(scenarios.slice(0, 3)).toMatchObject([
      { name: 'our-stock', case: at('chaos/stock.mjs') },
      { name: 'our-stock-2', case: at('stock.ts'), settings: { target: 'sim' } },
      { case: 'ledger' },
    ]);
    writeFileSync(at('harness.config.yaml'), 'scenarios:\n  mine: { case: chaos/stock.mjs }');
    expect((await wavetankIn(project, 'init')).stdout).toMatch(
      /to test 1 more case, add below "scenarios:".*\n {2}our-stock:\n {4}case: .\/stock.ts\n/,
    );
  });

  test('overwrites nothing, and does not write through a broken link', async () => {
    symlinkSync(at('elsewhere'), at('harness.config.yaml'), 'junction');
    await wavetankIn(project, 'init');
    writeFileSync(at(WORKFLOW), 'mine');
    const { exitCode, stdout } = await wavetankIn(project, 'init');
    expect([exitCode, stdout.match(/^kept /gm)?.length]).toEqual([0, 2]);
    expect(readFileSync(at(WORKFLOW), 'utf8')).toBe('mine');
    expect(readdirSync(project)).not.toContain('elsewhere');
  });

  test.each([
    [undefined, /needs Wavetank in package\.json/],
    ['file:../wavetank/wavetank-0.2.0.tgz', /cannot install Wavetank from outside the project/],
    ['file:wavetank-0.2.0.tgz', /commit Wavetank's tarball/],
    ['git+https://example.com/wavetank.git', /not a TiDB build\.\ntry it: /],
  ])('says what CI lacks if Wavetank comes from %s', async (wavetank, message) => {
    writeFileSync(at('package.json'), JSON.stringify({ devDependencies: { wavetank } }));
    writeFileSync(at('package-lock.json'), '{}');
    writeFileSync(at('.gitignore'), 'node_modules\r\nstore/\r\n');
    expect((await wavetankIn(project, 'init')).stdout).toMatch(message);
  });
});

describe('wavetank init in a checkout of TiDB', () => {
  const PULL_REQUEST = '.github/workflows/wavetank-pull-request.yml';
  const againstBase = { target: 'local', base: 'bin/base/tidb-server' };
  beforeEach(() => imitateTidb(project));

  test('builds the checkout, and compares it with a base', async () => {
    const { stdout } = await wavetankIn(project, 'init');
    expect(stdout).toContain("to do: copy Wavetank's tarball into .github/");
    expect(stdout).not.toContain('package.json');
    expect((await readConfig(at('harness.config.yaml'))).settings.expectedFindings).toBeUndefined();
    expect(commandsOf(at(PULL_REQUEST))).toMatchObject([['run', 'memory', againstBase]]);
    expect(commandsOf(at(WORKFLOW))).toMatchObject([
      ['soak', undefined, { base: againstBase.base }],
    ]);
    for (const file of [PULL_REQUEST, WORKFLOW]) {
      expect(scriptsOf(at(file))).toContain('GOFLAGS=-cover make server');
      expect(scriptsOf(at(file)).join('\n')).not.toMatch(/npm ci|\$\{\{/);
    }
  });

  test.each([
    ['release-8.5', undefined, 'v8.5.0', true],
    ['release-8.5', 'v8.5.3', 'v8.5.3', false],
    ['release-7.5-ours', 'v7.6.0-alpha', 'v7.5.0', true],
    ['ours', 'v8.1.2-ours.4', 'v8.1.2', false],
    ['ours', undefined, 'nightly', true],
    ['master', 'v9.0.0-beta.1', 'nightly', false],
  ])('on %s with the tag %s, takes PD and TiKV %s', async (branch, tag, version, isGuess) => {
    git('init', '-b', branch);
    git('commit', '--allow-empty', '-m', 'First commit');
    if (tag !== undefined) git('tag', tag);
    const { stdout } = await wavetankIn(project, 'init');
    expect(parse(readFileSync(at(WORKFLOW), 'utf8')).jobs.soak.env.TIDB_VERSION).toBe(version);
    expect(stdout.includes('check TIDB_VERSION')).toBe(isGuess);
    expect(stdout.includes('only on the default branch')).toBe(branch !== 'master');
  });

  test('gives the configuration the licence header that `make check` demands', async () => {
    const header = '# Copyright 2019 PingCAP, Inc.\n#\n# Licensed under the Apache License\n';
    writeFileSync(at('Makefile'), `${header}\nserver:\n`);
    await wavetankIn(project, 'init');
    expect(readFileSync(at('harness.config.yaml'), 'utf8').startsWith(header)).toBe(true);
  });

  test('gives a fork no secret, no token that writes, and no cache to fill', async () => {
    await wavetankIn(project, 'init');
    const text = readFileSync(at(PULL_REQUEST), 'utf8');
    const { on, permissions, jobs } = parse(text);
    expect([Object.keys(on), permissions]).toEqual([['pull_request'], { contents: 'read' }]);
    expect(jobs.search.permissions).toBeUndefined();
    expect(jobs.search.steps[0].with['persist-credentials']).toBe(false);
    expect(text).not.toMatch(/secrets\.|github\.token|cache\/save/);
  });

  test('writes the simulated soak if --target asks for it', async () => {
    expect((await wavetankIn(project, 'init', '--target=sim')).stdout).toContain(
      'not a TiDB build',
    );
    expect(readdirSync(at('.github/workflows'))).toEqual(['wavetank-nightly.yml']);
  });

  test('does not take a program that depends on TiDB for it', async () => {
    const goMod =
      'module github.com/pingcap/tidb-tools\n\nrequire github.com/pingcap/tidb v1.1.0\n';
    writeFileSync(at('go.mod'), goMod);
    expect((await wavetankIn(project, 'init')).stdout).toContain('not a TiDB build');
  });
});

interface Job {
  readonly 'timeout-minutes'?: number | string;
  readonly steps: readonly {
    readonly run?: string;
    readonly 'timeout-minutes'?: number | string;
  }[];
}

const VARIABLES: Readonly<Record<string, string>> = {
  AGE: '5h',
  NIGHT: '7',
  VERSION: 'v8.5.5',
  SEEDS: '7000000..7000009',
  SEED: '70001',
  SHARD: '2/4',
  NAME: 'shard-2',
  TIME: '4h',
  SOAK_FOR: '1h',
  MAX_UNKNOWN: '0.1%',
};

function jobsOf(file: string): Job[] {
  return Object.values(
    parse(readFileSync(isAbsolute(file) ? file : join(packageRoot(), file), 'utf8')).jobs,
  );
}

/** The number that a value has in a scheduled run, which has no inputs. */
function scheduled(value: number | string | undefined): number {
  return Number(/(\d+)\D*$/.exec(String(value))?.[1]);
}

function scriptsOf(file: string): string[] {
  return jobsOf(file).flatMap(({ steps }) => steps.flatMap(({ run }) => run ?? []));
}

/** The command, its argument and its flags, for each Wavetank command of a workflow. */
function commandsOf(file: string): [string, never, never][] {
  const called: [string, never, never][] = [];
  for (const script of scriptsOf(file)) {
    const line = /^(?:exec )?(?:npx (?:--no -- )?)?wavetank (.*)$/.exec(script)?.[1];
    if (line === undefined) continue;
    const words = line
      .replace(/\$\{\w+:\+(.*?)\}/g, '$1')
      .replace(/\$(\w+)/g, (_, name: string) => VARIABLES[name] ?? expect.unreachable(name))
      .replaceAll('"', '')
      .split(' ')
      .map((word) => word.replace(/^store/, project));
    const program = wholeProgram((name, subject, flags) => called.push([name, subject, flags]));
    program.parse(readArguments(words).args, { from: 'user' });
  }
  return called.filter(([name]) => name !== 'report');
}

describe('the nightly workflows', () => {
  const [OURS, USERS] = ['.github/workflows/nightly.yml', 'examples/nightly.yml'];

  test.each([OURS, USERS])('%s limits every job, and puts no expression in a script', (file) => {
    for (const job of jobsOf(file))
      expect(scheduled(job['timeout-minutes'])).toBeLessThanOrEqual(360);
    expect(scriptsOf(file).filter((script) => script.includes('${{'))).toEqual([]);
  });

  test.each([OURS, USERS])('%s has no script that parses or deletes', (file) => {
    expect(
      scriptsOf(file).filter((script) => /\b(sed|awk|grep|find|rm|if)\b/.test(script)),
    ).toEqual([]);
  });

  test('of Wavetank give a release the time that its checks may wait', () => {
    const job: Job = parse(readFileSync(join(packageRoot(), OURS), 'utf8')).jobs.releases;
    const limits = job.steps.flatMap((step) => step['timeout-minutes'] ?? []).map(Number);
    expect(limits).toHaveLength(2);
    expect(Math.min(...limits)).toBeGreaterThan(10 + FINAL_WAITS_US / 60e6);
    expect(job['timeout-minutes']).toBeGreaterThan(limits.reduce((sum, each) => sum + each));
  });

  test('of a project have one soak, of all cases, a fixed run, and six-hour ledgers', async () => {
    const [[, subject, flags] = [], ...others] = commandsOf(USERS);
    expect(others).toEqual([]);
    const { folder } = await resolveSoak(subject, { ...(flags ?? {}), seeds: '7000000..' });
    const plans = new Map(entriesOf(folder.plan).map((one) => [one.scenario.name, one.plan]));
    const runOf = (name: string) =>
      optionsOfSeed('7000000', plans.get(name) ?? expect.unreachable());
    expect(plans.get('all-cases')?.case).toBe('all');
    // With readers, the run would measure no downtime.
    expect(runOf('reference')).toMatchObject({ case: 'ledger', seed: '2' });
    expect(runOf('reference').caseOverrides.memoryMix).toBeUndefined();
    const { runTimeUs, nemeses, tikv } = ISSUE_RUN;
    expect(runOf('issue-32624')).toMatchObject({ runTimeUs, nemeses, tikv });
    expect(runOf('long-ledger')).toMatchObject({ case: 'ledger', runTimeUs });
  });

  test("of a project stay within GitHub's free plan, even if every night fails", () => {
    const minutes = jobsOf(USERS).reduce((sum, job) => sum + scheduled(job['timeout-minutes']), 0);
    expect(31 * minutes).toBeLessThanOrEqual(2000);
    const text = readFileSync(join(packageRoot(), USERS), 'utf8');
    const number = (key: string): number => Number(new RegExp(`${key} (\\d+)`).exec(text)?.[1]);
    // One more: an artifact may expire just after the next is uploaded.
    expect((number('retention-days:') + 1) * number('--max-size')).toBeLessThanOrEqual(500);
    expect(parse(text).jobs.soak.env.HISTORY).not.toContain('runs');
  });

  test('of Wavetank soak in shards, and run and reproduce TiDB issue 32624', async () => {
    const [soak, run, ...others] = commandsOf(OURS);
    if (soak === undefined || run === undefined) return expect.unreachable();
    const shard = await resolveSoak(soak[1], soak[2]);
    expect(shard).toMatchObject({ seeds: ['7000001', '7000005', '7000009'], maxUnknown: 0.1 });
    expect(shard.folder.plan).toMatchObject({ case: 'all', checkDeterminism: true });
    const { runTimeUs, nemeses } = ISSUE_RUN;
    expect((await resolve(run[1], run[2])).options).toMatchObject({ runTimeUs, nemeses });
    expect(others).toMatchObject([
      ['run', 'ledger', { target: 'local', tidbVersion: 'v8.5.5' }],
      ['reproduce', '32624', { target: 'local' }],
      ['reproduce', '32624', { quick: true }],
      ['merge', ['shards/*'], {}],
    ]);
  });
});
