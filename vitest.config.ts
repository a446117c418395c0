import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { LongFilesFirst } from './testing/setup/file-order.ts';
import { MissingProgramsReporter } from './testing/setup/missing-programs.ts';

/** Where a machine that counts the tests wants vitest's JSON report. */
const { TEST_REPORT } = process.env;

/** Also needed in this process, which loads the global setup. */
const LOADER = new URL('testing/loader/register.mjs', import.meta.url).href;
await import(LOADER);

/** Vite would follow a literal path, and bundle all extensions into this file at every start. */
const TABLE = new URL('extensions.ts', import.meta.url).href;
const { EXTENSIONS }: typeof import('./extensions.ts') = await import(TABLE);

const HAS_WORKERS_FLAG = process.argv.some((word) => /^--max-?workers/i.test(word));

/** The second tier: tests that need servers, a browser, signals, or many processes or seeds. */
const SYSTEM = '**/*.system.test.ts';

/** These compare the manual and the tarball with the whole product, so they need its extensions. */
const OF_WHOLE_PRODUCT = [
  'tools/manual/**',
  'tools/build/installed.system.test.ts',
  'commands/released-manuals.system.test.ts',
];
const HAS_EXTENSIONS = Object.keys(EXTENSIONS).length > 0;

const NO_TESTS = ['**/node_modules', 'dist', 'store', ...(HAS_EXTENSIONS ? [] : OF_WHOLE_PRODUCT)];
const BUILD = 'testing/setup/current-build.ts';

/** Files share a process, one after the other: modules are loaded and compiled once. */
const SHARED_PROCESS = {
  isolate: false,
  execArgv: [`--import=${LOADER}`, '--max-semi-space-size=32'],
  experimental: { viteModuleRunner: false, nodeLoader: false },
  setupFiles: [
    'testing/setup/seed-properties.ts',
    'testing/setup/tune-compiler.ts',
    'testing/setup/watch-advice.ts',
  ],
};

/** A project with its own number of workers would ignore the flag. */
function workers(perCore: number): { maxWorkers?: number } {
  return HAS_WORKERS_FLAG ? {} : { maxWorkers: Math.ceil(availableParallelism() * perCore) };
}

/** A poll gives up before its test does, so that the failure says what the test waited for. */
function timeLimits(minutes: number) {
  const testTimeout = minutes * 60_000;
  return { testTimeout, hookTimeout: testTimeout, expect: { poll: { timeout: testTimeout / 2 } } };
}

const PROJECTS = [
  // One project, and no spare worker: each process has to load and optimize the simulator again.
  {
    ...SHARED_PROCESS,
    ...workers(1),
    name: 'node',
    include: ['**/*.test.ts'],
    exclude: [SYSTEM],
    globalSetup: BUILD,
    ...timeLimits(2),
  },
  {
    ...SHARED_PROCESS,
    // More than there are cores, because some wait.
    ...workers(1.5),
    sequence: { groupOrder: 1 },
    name: 'system',
    include: [SYSTEM],
    globalSetup: [BUILD, 'testing/setup/tarball.ts'],
    ...timeLimits(15),
    // No test of the first tier can be skipped.
    runner: 'testing/setup/skipping-runner.ts',
  },
];

const ENVIRONMENT = {
  // A test of a sentence must not depend on where its line breaks.
  COLUMNS: '2000',
  // No test depends on chance: a run without a seed gets this one, and so does a soak of build 0.
  WAVETANK_TEST_SEED: '1',
  GITHUB_RUN_NUMBER: '0',
};

/** The variables that `--mode` sets, because an npm script has no portable way to set one. */
const MODES: Readonly<Record<string, Record<string, string>>> = {
  'update-golden': { UPDATE_GOLDEN: '1' },
  'all-pairs': { ALL_PAIRS: '1' },
  'all-defects': { ALL_DEFECTS: '1' },
};

export default defineConfig(({ mode }) => ({
  test: {
    projects: PROJECTS.map((test) => ({
      extends: true,
      test: { ...test, env: { ...ENVIRONMENT, ...MODES[mode] } },
    })),
    exclude: NO_TESTS,
    sequence: { sequencer: LongFilesFirst },
    reporters: [
      'default',
      ...(TEST_REPORT === undefined ? [] : ['json']),
      new MissingProgramsReporter(),
    ],
    ...(TEST_REPORT === undefined ? {} : { outputFile: { json: TEST_REPORT } }),
  },
}));
