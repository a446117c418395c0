import { mkdtempSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import fc from 'fast-check';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { NEMESES } from '../../nemesis/index.ts';
import { parseSettings } from '../../runner/request/parse-flags.ts';
import { resolveOptions } from '../../runner/settings/options.ts';
import { replayCommand } from '../../runner/settings/replay-command.ts';
import { batchesOf } from '../../runner/soak/execution/batches.ts';
import { ResultsLog } from '../../runner/soak/folder/results-log.ts';
import { SOAK_FILES, SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { optionsOfSeed } from '../../runner/soak/generate-run.ts';
import { SoakSummary } from '../../runner/soak/summary/soak-summary.ts';
import { GENERATOR_VERSION } from '../../runner/soak/swarm.ts';
import { ANY_RUNS, SHORT_RUNS } from '../../runner/soak/swarm-run-time.ts';
import { buildProgram } from '../program.ts';
import { type ResolvedSoak, resolveSoak } from './resolve-soak.ts';
import type { SoakFlags } from './soak-options.ts';

let folder = '';
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'wavetank-cli-soak-'));
});
afterEach(() => {
  rmSync(folder, { recursive: true });
});

/** Resolves a soak from a command line, using the real parser. */
async function resolved(line: string): Promise<ResolvedSoak> {
  let given: [string | undefined, SoakFlags] | undefined;
  const args = line.split(' ').filter((word) => word !== '');
  buildProgram((_, name, flags) => {
    given = [name, flags];
  }).parse(['soak', ...args], { from: 'user' });
  if (given === undefined) throw new Error(`no soak: ${line}`);
  return resolveSoak(...given);
}

/** The same, without the configuration file of this repository. */
function here(line: string): Promise<ResolvedSoak> {
  const config = /--(resume|config)/.test(line) ? '' : '--no-config';
  return resolved(`${line} --out ${folder} ${config}`);
}

describe('bad input is refused with a one-line message', () => {
  test.each([
    [
      '--seeds 9..1',
      /--seeds: expected seeds such as 7, 1\.\.1000, 5000\.\. or 1\.\.10,42, .* got "9\.\.1"/,
    ],
    ['--shard 9/8', /--shard: expected a shard such as 2\/8, .*, got "9\/8"/],
    ['--queue localhost', /--queue: expected an address such as redis:\/\/localhost:6379, got/],
    [
      '--queue redis://r:1 --jobs 2',
      /--jobs does not work with --queue: pass it to each npx wavetank worker/,
    ],
    ['--max-unknown 0.1', /--max-unknown: expected a percentage below 100%, such as/],
    ['--max-unknown 100%', /--max-unknown: expected a percentage below 100%/],
    ['--jobs 0', /--jobs: expected a whole number from 1 to 1024, got "0"/],
    ['--for ever', /--for: expected a duration such as 90s, 1h30m or 250ms, got "ever"/],
    ['--timeout 5', /--timeout: expected a duration/],
    [
      '--run-time 5m..1m',
      /--run-time: expected a duration such as 5m, or a range such as 30s\.\.5m/,
    ],
    ['--exclude-nemesis random-kil', /unknown nemesis "random-kil": did you mean random_kill\?/],
    ['--nemesis random_kill --exclude-nemesis random_kill', /both named and excluded: remove one/],
    ['--nemesis nothing', /unknown nemesis "nothing"/],
    ['--tikv-replicas none', /--tikv-replicas: expected a whole number from 1 to 64/],
    ['ledgr', /unknown case "ledgr": did you mean ledger\?/],
    ['--resume last', /no soak "last": expected a soak folder, its name, or last \(no soaks in/],
    [
      '--resume x --tikv-replicas 3',
      /--resume takes its settings from the soak: leave out --tikv-/,
    ],
    ['--resume x --run-time 3m', /leave out --run-time/],
    ['ledger --resume x', /leave out case ledger/],
    ['--config none.yaml', /--config: no file none\.yaml/],
  ])('%s', async (line, message) => {
    await expect(here(line)).rejects.toThrow(message);
    expect(readdirSync(folder)).toEqual([]);
  });
});

function timeoutOf(request: ResolvedSoak): number | undefined {
  const log = new ResultsLog(request.folder.file(SOAK_FILES.results));
  return batchesOf(request, log, new SoakSummary())[0]?.timeoutMs;
}

describe('the plan of a soak', () => {
  test('without flags generates every setting and the case, from every nemesis', async () => {
    const request = await here('');
    const { folder: soak, seeds, forMs } = request;
    const swarm = {
      pins: {},
      nemeses: NEMESES.map(({ name }) => name),
      generatorVersion: GENERATOR_VERSION,
    };
    expect(soak.record.plan).toEqual({
      case: 'all',
      checkDeterminism: false,
      swarm: { ...swarm, runTime: ANY_RUNS },
    });
    const { plan } = (await here('ledger')).folder.record;
    expect(plan).toMatchObject({ case: 'ledger', swarm: { ...swarm, runTime: SHORT_RUNS } });
    expect([seeds.length, timeoutOf(request), forMs]).toEqual([100, 900_000, undefined]);
    expect(soak.path.startsWith(join(folder, 'soak'))).toBe(true);
  });

  test.each(['--for 2h', '--until-failure'])('with %s has no limit of 100 seeds', async (flag) => {
    expect((await here(flag)).range).toBe('1..');
  });

  test('of six-hour ledger runs has a paced load, no storms, and time for each seed', async () => {
    const request = await here('ledger --run-time 6h');
    const { folder: soak } = request;
    const runs = Array.from({ length: 30 }, (_, i) => optionsOfSeed(String(i), soak.plan));
    for (const run of runs)
      expect(run).toMatchObject({ preset: 'oom', nemesisMode: 'round-robin' });
    expect(runs.flatMap(({ nemeses }) => nemeses)).not.toContain('storm');
    expect(timeoutOf(request)).toBe(6 * 3_600_000);
    expect((await here(`ledger --run-time 6h --folder ${soak.path}`)).folder.path).toBe(soak.path);
    const chosen = await here('ledger --run-time 6h --preset hot');
    expect(chosen.folder.plan.swarm.pins.preset).toBe('hot');
  });

  test('pins what flags set, and omits the nemeses they exclude', async () => {
    const line = 'ledger --seeds 3..4 --tikv-replicas 4 --txn-mode optimistic --run-time 5m..10m';
    const [first] = NEMESES;
    const { folder: soak, seeds } = await here(`${line} --exclude-nemesis ${first?.name}`);
    expect(soak.record.plan.swarm).toEqual({
      pins: { tikv: 4, txnMode: 'optimistic' },
      nemeses: NEMESES.slice(1).map(({ name }) => name),
      runTime: { fromUs: 300_000_000, toUs: 600_000_000 },
      generatorVersion: GENERATOR_VERSION,
    });
    expect(seeds).toEqual(['3', '4']);
  });

  test('is pinned by the file given with --config', async () => {
    const file = join(folder, 'mine.yaml');
    writeFileSync(file, 'run-time: 5m\ncluster:\n  tikv: 5\n  tidb-version: v6.5.0\n');
    const { swarm } = (await here(`--config ${file} --tikv-replicas 4`)).folder.record.plan;
    expect(swarm.pins).toEqual({ tikv: 4, profile: 'v6.5.0' });
    expect(swarm.runTime).toEqual({ fromUs: 300_000_000, toUs: 300_000_000 });
  });

  test('resumes in its folder with the same flags, and is refused with others', async () => {
    const place = join(folder, 'mine');
    await here(`--folder ${place} --tikv-replicas 4 --seeds 1..3`);
    expect((await here(`--folder ${place} --tikv-replicas 4 --seeds 1..3`)).seeds).toHaveLength(3);
    expect((await here(`--resume ${place} --seeds 1..9`)).seeds).toHaveLength(9);
    await expect(here(`--folder ${place} --tikv-replicas 4 --seeds 1..9`)).rejects.toThrow(
      'holds a soak whose seeds are 1..3, not 1..9: resume it',
    );
    await expect(here(`--folder ${place} --tikv-replicas 5`)).rejects.toThrow(
      `--folder: ${place} holds a soak whose pins is {"tikv":4}, not {"tikv":5}: resume it`,
    );
  });

  test('of a 0.1.0 folder is unchanged when it is resumed, which takes --resume', async () => {
    const place = join(folder, 'old');
    const nemeses = ['random_kill', 'partition_one', 'pause'];
    const swarm = { pins: {}, nemeses, runTime: SHORT_RUNS };
    const plan = { case: 'ledger', swarm, checkDeterminism: false };
    const old = SoakFolder.create(folder, place, plan, '1..3');
    old.write('soak.json', JSON.stringify({ ...old.record, versions: { wavetank: '0.1.0' } }));
    expect((await here(`--resume ${place}`)).folder.plan).toEqual(plan);
    await expect(here(`--folder ${place}`)).rejects.toThrow(/whose release is 0.1.0, .* --resume/);
  });

  test('is found by path, by name and as `last`, with its seeds', async () => {
    const { path } = (await here('--seeds 5..7 --check-determinism')).folder;
    const name = path.split('/').at(-1);
    for (const soak of [path, name, 'last']) {
      const again = await here(`--resume ${soak} --jobs 1`);
      expect(again.folder.path).toBe(path);
      expect(again.folder.record.plan.checkDeterminism).toBe(true);
      expect(again.seeds).toEqual(['5', '6', '7']);
    }
    expect((await resolved(`--resume ${path}`)).out).toBe(folder);
  });
});

test.each([
  ['ledger', SHORT_RUNS],
  ['all', ANY_RUNS],
])(
  'the command printed for a seed reproduces its generated options, for %s',
  (caseName, runTime) => {
    const nemeses = NEMESES.map(({ name }) => name);
    const swarm = { pins: {}, nemeses, runTime, generatorVersion: 4 } as const;
    const plan = { case: caseName, swarm, checkDeterminism: false };
    const seeds = fc.bigInt({ min: 0n, max: (1n << 64n) - 1n }).map(String);
    fc.assert(
      fc.property(seeds, (seed) => {
        const options = optionsOfSeed(seed, plan);
        const [, , , name = '', ...flags] = replayCommand(options, '').split(' ');
        const given = Object.fromEntries(flags.map(flagValue));
        expect(resolveOptions(name, parseSettings(given), () => 'none')).toEqual(options);
      }),
      { seed: 5 },
    );
  },
);

/** `--run-time=5m` as commander parses it. */
function flagValue(flag: string): [name: string, value: string] {
  const [, name = '', value = ''] = /^--([^=]*)=?(.*)$/.exec(flag) ?? [];
  return [name.replace(/-(.)/g, (_, letter: string) => letter.toUpperCase()), value];
}
