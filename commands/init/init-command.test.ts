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
import { parseDuration } from '../../runner/settings/duration.ts';
import { FINAL_WAITS_US } from '../../runner/settings/final-waits.ts';
import { AUDITED_SEED_LIMITS } from '../../runner/settings/servers-target.ts';
import { optionsOfSeed } from '../../runner/soak/generate-run.ts';
import { wavetankIn } from '../../testing/commands/command-line.ts';
import { wholeProgram } from '../../testing/commands/whole-program.ts';
import { imitateTidb } from '../../testing/commands/workflow-steps.ts';
import { readArguments } from '../flags/arguments.ts';
import { ISSUE_RUN } from '../reproduce/issue-32624.ts';
import { resolveSoak } from '../soak/resolve-soak.ts';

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
      ['soak', undefined, { target: 'local', seeds: '7000000..7000009' }],
      ['soak', 'ledger', { target: 'local', seeds: '7900000..7900009', runTime: '3h' }],
    ]);
  });

  test.each([
    ['a scheduled night', scheduled],
    ['the longest manual run', (limit: unknown) => Number(/\d+/.exec(String(limit)))],
  ])('for real servers, %s has time for the checks of the last seeds', async (night, minutesOf) => {
    await wavetankIn(project, 'init', '--target=local');
    const { on, jobs } = parse(readFileSync(at(WORKFLOW), 'utf8'));
    const choice = on.workflow_dispatch.inputs.for;
    const ledgerFor = night === 'a scheduled night' ? choice.default : choice.options.at(-1);
    const job: Job = jobs.soak;
    const limits = job.steps.flatMap(({ 'timeout-minutes': limit }) =>
      limit === undefined ? [] : minutesOf(limit),
    );
    const lastSeedUs = 1000 * AUDITED_SEED_LIMITS.leastSeedMs + FINAL_WAITS_US;
    const [short = 0, ledger = 0] = limits;
    const needed = (time: string): number => (Number(parseDuration(time)) + lastSeedUs) / 60e6;
    expect(short).toBeGreaterThan(needed(jobs.soak.env.SHORT_FOR));
    expect(ledger).toBeGreaterThan(needed(ledgerFor));
    expect(minutesOf(job['timeout-minutes'])).toBeGreaterThan(short + ledger);
    // GitHub ends every job after six hours.
    expect(minutesOf(job['timeout-minutes'])).toBeLessThanOrEqual(360);
  });

  test('follows the target of an existing configuration, and says what that lacks', async () => {
    writeFileSync(at('harness.config.yaml'), 'target: local');
    expect((await wavetankIn(project, 'init')).stdout).toContain('to do: add known-tidb-defects');
    expect(readFileSync(at(WORKFLOW), 'utf8')).toContain('tiup install');
  });

  test('without code of the project, says what the simulated night does not test', async () => {
    const { stdout } = await wavetankIn(project, 'init');
    expect(stdout).toContain("tests Wavetank's model and your configuration, not a TiDB build.");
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
    expect(stdout).toContain('The night tests ./chaos/stock.mjs, ./stock.ts on the simulated');
    expect(commandsOf(at(WORKFLOW))).toMatchObject([
      ['soak', './chaos/stock.mjs', { folder: at('soak/case-stock-7') }],
      ['soak', './stock.ts', { folder: at('soak/case-stock-2-7') }],
    ]);
    rmSync(at(WORKFLOW));
    await wavetankIn(project, 'init', '--target=local');
    expect(commandsOf(at(WORKFLOW)).slice(0, 3)).toMatchObject([
      ['soak', './chaos/stock.mjs', { target: 'local' }],
      ['soak', './stock.ts', { target: 'sim' }],
      ['soak', undefined, { target: 'local' }],
    ]);
  });

  test('overwrites nothing, and does not write through a broken link', async () => {
    symlinkSync(at('elsewhere'), at('harness.config.yaml'));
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
    expect(commandsOf(at(WORKFLOW))).toMatchObject([['soak', undefined, againstBase]]);
    for (const file of [PULL_REQUEST, WORKFLOW]) {
      expect(scriptsOf(at(file))).toContain('make server');
      expect(scriptsOf(at(file)).join('\n')).not.toMatch(/npm ci|\$\{\{/);
    }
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
  LEDGER_SEEDS: '7900000..7900009',
  SEED: '70001',
  SHARD: '2/4',
  NAME: 'shard-2',
  TIME: '4h',
  SHORT_FOR: '1h',
  LEDGER_FOR: '3h',
  CASE_FOR: '10m',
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
    const line = /^(?:npx (?:--no -- )?)?wavetank (.*)$/.exec(script)?.[1];
    if (line === undefined) continue;
    const words = line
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

  test('of a project soak all cases, a fixed run, and six-hour ledgers', async () => {
    const [short, reference, long] = await Promise.all(
      commandsOf(USERS).map(([, subject, flags]) => resolveSoak(subject, flags)),
    );
    expect(short).toMatchObject({ forMs: 3_600_000, folder: { plan: { case: 'all' } } });
    // With readers, the run would measure no downtime.
    const fixed = reference && optionsOfSeed(reference.seeds[0] ?? '', reference.folder.plan);
    expect(fixed).toMatchObject({ case: 'ledger', seed: '2' });
    expect(fixed?.caseOverrides.memoryMix).toBeUndefined();
    expect(long?.folder.plan).toMatchObject({
      case: 'ledger',
      swarm: { runTime: { fromUs: ISSUE_RUN.runTimeUs } },
    });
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
