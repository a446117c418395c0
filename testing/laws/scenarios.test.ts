/** The six laws of verdicts, for a soak of scenarios and every view of it. */
import { readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import fc from 'fast-check';
import { expect, test } from 'vitest';
import { stringify } from 'yaml';
import { textOfNight } from '../../commands/report/nights/night-text.ts';
import { readNight } from '../../commands/report/nights/read-night.ts';
import { latestOf } from '../../reports/store-index/latest.ts';
import { nightGrid } from '../../reports/store-index/night-grid.ts';
import type { SeedResult } from '../../runner/soak/folder/seed-result.ts';
import { SOAK_FILES, SoakFolder } from '../../runner/soak/folder/soak-folder.ts';
import { readStore } from '../../runner/soak/results-folder/read-store.ts';
import { readSoak } from '../../runner/soak/state/read-soak.ts';
import { wavetankIn } from '../commands/command-line.ts';
import { temporaryFolder } from '../commands/temporary-folder.ts';
import { type ScriptedSoak, scriptedSoak, withSpills } from '../samples/scenario-soak.ts';

const LENGTH = fc.oneof(
  fc.record({ runs: fc.integer({ min: 2, max: 3 }) }),
  fc.record({ for: fc.constantFrom('2s', '5s') }),
);
const MATRIX = fc.constantFrom({}, { matrix: { 'cluster.tikv': [3, 4] } });
const SCENARIO = fc.tuple(LENGTH, MATRIX).map(([length, matrix]) => ({ ...length, ...matrix }));

/** Some scenarios, and the one of them that suffers. */
const NIGHT = fc
  .tuple(fc.array(SCENARIO, { minLength: 2, maxLength: 4 }), fc.nat())
  .map(([all, choice]) => ({
    scenarios: Object.fromEntries(all.map((one, at) => [`s${at}`, one])),
    victim: `s${choice % all.length}`,
  }));

type Night = typeof NIGHT extends fc.Arbitrary<infer Value> ? Value : never;

const LOST: Partial<SeedResult> = {
  outcome: 'invalid',
  check: 'ledger.acked-present',
  cause: 'transfer #4 is missing',
};

function configOf({ scenarios, victim }: Night, ofVictim: object = {}): string {
  const changed = { ...scenarios, [victim]: { ...scenarios[victim], ...ofVictim } };
  return stringify({ case: 'bank', 'run-time': '1s', require: ['spill'], scenarios: changed });
}

/** Every seed spills, and is valid, except that those of the victim end as given. */
function script(project: string, night: Night, ofVictim?: Partial<SeedResult> | 'interrupt') {
  return {
    project,
    config: configOf(night),
    resultOf: ({ scenario }) => (scenario.name === night.victim && ofVictim) || withSpills(1),
  } satisfies ScriptedSoak;
}

/** The shard `2/2` suffers, or is left out of the merge. Returns the folder of the merged soak. */
async function merged(project: string, night: Night, second?: Partial<ScriptedSoak>) {
  const healthy = script(project, night);
  const shards = [
    await scriptedSoak({ ...healthy, flags: { shard: '1/2', folder: join(project, 'a') } }),
    ...(second === undefined
      ? []
      : [
          await scriptedSoak({
            ...healthy,
            ...second,
            flags: { shard: '2/2', folder: join(project, 'b') },
          }),
        ]),
  ];
  const folder = join(project, 'store/soak/merged');
  await wavetankIn(
    project,
    'soak',
    'merge',
    ...shards.map((one) => one.folder),
    '--folder',
    folder,
  );
  return folder;
}

/** Each way in which a scenario can fall short. It returns the folder of the night's soak. */
const MISHAPS: Readonly<Record<string, (project: string, night: Night) => Promise<string>>> = {
  invalid: async (project, night) => (await scriptedSoak(script(project, night, LOST))).folder,
  'without its required situation': async (project, night) =>
    (await scriptedSoak(script(project, night, withSpills(0)))).folder,
  'without a verdict': async (project, night) =>
    (await scriptedSoak(script(project, night, { outcome: 'unknown', check: 'run' }))).folder,
  interrupted: async (project, night) =>
    (await scriptedSoak(script(project, night, 'interrupt'))).folder,
  killed: async (project, night) =>
    (await scriptedSoak({ ...script(project, night, 'interrupt'), isKilled: true })).folder,
  'out of time': async (project, night) => {
    const config = configOf(night, { runs: 9, for: '2s' });
    return (await scriptedSoak({ ...script(project, night), config })).folder;
  },
  'in a shard that is missing': (project, night) => merged(project, night),
  'missing from a shard': (project, night) =>
    merged(project, night, script(project, night, 'interrupt')),
};

/** Whether each view says that the night passed. */
function viewsOf(project: string, path: string): Record<string, boolean> {
  const out = join(project, 'store');
  const folder = SoakFolder.open(path);
  const { report, status } = readSoak(folder);
  const night = readNight(out);
  const index = readStore(out);
  const saved = (name: string): string => readFileSync(folder.file(name), 'utf8');
  return {
    'exit code': report.exitCode === 0,
    json: report.verdict === 'valid',
    'job summary': /^### ✓|night passed/m.test(textOfNight(night).summary),
    'issue title': textOfNight(night).title.includes('passed'),
    index: latestOf(index)?.verdict === 'valid',
    grid: nightGrid(index).nights.at(-1)?.verdict === 'valid',
    ...(status === 'ended' && {
      terminal: saved(SOAK_FILES.text).startsWith('✓'),
      junit: saved(SOAK_FILES.junit).includes('failures="0" errors="0"'),
      page: saved(SOAK_FILES.page).includes('<title>valid'),
    }),
  };
}

function rowOf(project: string, scenario: string): string | undefined {
  const { rows } = nightGrid(readStore(join(project, 'store')));
  return rows.find(({ job }) => job === scenario)?.cells.at(-1)?.verdict;
}

function check(law: (project: string, night: Night) => Promise<void>, numRuns = 5): Promise<void> {
  const property = fc.asyncProperty(NIGHT, (night) => law(temporaryFolder(), night));
  return fc.assert(property, { seed: 143, numRuns });
}

test('every view says that a night passed if each scenario did its work, also in shards', () =>
  check(async (project, night) => {
    const isSharded = Object.keys(night.scenarios).length % 2 === 0;
    const folder = isSharded
      ? await merged(project, night, {})
      : (await scriptedSoak(script(project, night))).folder;
    expect(Object.entries(viewsOf(project, folder)).filter(([, passed]) => !passed)).toEqual([]);
    expect(rowOf(project, night.victim)).toBe('valid');
  }));

test.each(Object.entries(MISHAPS))(
  'laws 1 and 6: no view passes a scenario that is %s',
  (_, soak) =>
    check(async (project, night) => {
      const views = viewsOf(project, await soak(project, night));
      expect(Object.entries(views).filter(([, passed]) => passed)).toEqual([]);
      expect(rowOf(project, night.victim)).toMatch(/invalid|unknown/);
    }),
);

test.each(Object.entries(MISHAPS).slice(1))(
  'law 4: a scenario that is %s is not invalid',
  (_, soak) =>
    check(async (project, night) => {
      const { report } = readSoak(SoakFolder.open(await soak(project, night)));
      expect(report.verdict).toBe('unknown');
      expect(report.scenarios?.filter(({ verdict }) => verdict === 'invalid')).toEqual([]);
    }, 2),
);

test('laws 2 and 3: a later valid soak of other seeds or scenarios hides no failure', () =>
  check(async (project, night) => {
    const failed = await scriptedSoak(script(project, night, LOST));
    const other = Object.keys(night.scenarios).find((name) => name !== night.victim) ?? '';
    for (const flags of [{ seeds: '5000..' }, { scenario: other }, { shard: '1/2' }]) {
      const folder = join(project, `store/soak/${Object.keys(flags)}`);
      await scriptedSoak({ ...script(project, night), flags: { ...flags, folder } });
    }
    const out = join(project, 'store');
    const latest = latestOf(readStore(out));
    expect(latest?.results[0]).toMatchObject({ name: basename(failed.folder), verdict: 'invalid' });
    expect(latest?.failures[0]?.scenarios).toEqual([night.victim]);
    expect(textOfNight(readNight(out)).summary).toMatch(/^### ✗ invalid: lost data/);
    const { cells } = nightGrid(readStore(out)).rows.find(({ job }) => job === night.victim) ?? {};
    expect(cells?.[0]).toMatchObject({ name: basename(failed.folder), verdict: 'invalid' });
  }));

test('only a repetition of the same settings and seeds supersedes a failure', () =>
  check(async (project, night) => {
    await scriptedSoak(script(project, night, LOST));
    const folder = join(project, 'store/soak/again');
    await scriptedSoak({ ...script(project, night), flags: { folder } });
    expect(readNight(join(project, 'store')).verdict).toBe('valid');
  }, 2));

test('law 5: a failure is "not seen" only if its scenario has a verdict again', () =>
  check(async (project, night) => {
    const failed = await scriptedSoak(script(project, night, LOST));
    const { record } = SoakFolder.open(failed.folder);
    const startedAt = new Date(Date.parse(record.startedAt) - 86_400_000).toISOString();
    SoakFolder.open(failed.folder).write(
      SOAK_FILES.record,
      JSON.stringify({ ...record, startedAt }),
    );
    const other = Object.keys(night.scenarios).find((name) => name !== night.victim) ?? '';
    const without = await scriptedSoak({ ...script(project, night), flags: { scenario: other } });
    expect(without.report?.notSeen).toBeUndefined();
    const folder = join(project, 'store/soak/whole');
    const whole = await scriptedSoak({ ...script(project, night), flags: { folder } });
    expect(whole.report?.notSeen).toHaveLength(1);
  }, 2));
