import { availableParallelism } from 'node:os';
import { defineConfig } from 'vitest/config';
import { BaseSequencer, type TestSpecification } from 'vitest/node';
import { MissingProgramsReporter } from './testing/missing-programs.ts';

/** Where a machine that counts the tests wants vitest's JSON report. */
const { TEST_REPORT } = process.env;

/** Also needed in this process, which loads the global setup. */
const LOADER = new URL('testing/loader/register.mjs', import.meta.url).href;
await import(LOADER);

const HAS_WORKERS_FLAG = process.argv.some((word) => /^--max-?workers/i.test(word));

/** The second tier: tests that need more than Node, such as servers, a browser or signals. */
const SYSTEM = '**/*.system.test.ts';
/** These use nothing in `dist/`, so a single one starts without a build. */
const CORE = '{base,rules,cluster,nemesis,checker,cases}/**/*.test.ts';
/** Files that replace a module, which takes Vite's module runner. */
const ALONE = ['runner/run/run.test.ts'];

/** Files that wait for servers, installations and timeouts more than they compute. */
const WAITING =
  /(?:real-servers|existing-servers|open-world|preflight|kubernetes|soak-target|soak-ends|soak-queue|soak-command|quota-contract)\.system\.test|\/soak\.test/;
/** One of them is begun beside so many others: together they would leave the machine idle. */
const SPACING = 16;

/** Begins long waits early, so that no test is left to wait for at the end. */
class EarlyWaits extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const waiting = sorted.filter(({ moduleId }) => WAITING.test(moduleId));
    const mixed = sorted
      .filter((file) => !waiting.includes(file))
      .flatMap((file, i) => (i % SPACING === 0 ? [file, ...waiting.splice(0, 1)] : [file]));
    return [...mixed, ...waiting];
  }
}

const NO_TESTS = ['**/node_modules', 'dist', 'store'];
const BUILD = 'testing/setup/current-build.ts';

/** Files share a process, one after the other: modules are loaded and compiled once. */
const SHARED_PROCESS = {
  isolate: false,
  execArgv: [`--import=${LOADER}`, '--max-semi-space-size=32'],
  experimental: { viteModuleRunner: false, nodeLoader: false },
  setupFiles: 'testing/tune-compiler.ts',
};

const PROJECTS = [
  { ...SHARED_PROCESS, name: 'core', include: [CORE], exclude: [SYSTEM] },
  {
    ...SHARED_PROCESS,
    name: 'program',
    include: ['**/*.test.ts'],
    exclude: [SYSTEM, CORE, ...ALONE],
    globalSetup: BUILD,
  },
  { name: 'alone', include: ALONE, globalSetup: BUILD },
  {
    ...SHARED_PROCESS,
    name: 'system',
    include: [SYSTEM],
    globalSetup: [BUILD, 'testing/setup/tarball.ts'],
    // No test of the first tier can be skipped.
    runner: 'testing/skipping-runner.ts',
  },
];

/** The variables that `--mode` sets, because an npm script has no portable way to set one. */
const MODES: Readonly<Record<string, Record<string, string>>> = {
  'update-golden': { UPDATE_GOLDEN: '1' },
  'all-defects': { ALL_DEFECTS: '1' },
};

export default defineConfig(({ mode }) => ({
  test: {
    projects: PROJECTS.map((test) => ({
      extends: true,
      test: { ...test, env: MODES[mode] ?? {} },
    })),
    exclude: NO_TESTS,
    sequence: { sequencer: EarlyWaits },
    // More than there are cores, because some wait. Projects inherit it, and then ignore the flag.
    ...(!HAS_WORKERS_FLAG && { maxWorkers: Math.ceil(availableParallelism() * 1.5) }),
    // Generous: a busy machine is no failure.
    testTimeout: 300_000,
    hookTimeout: 120_000,
    reporters: [
      'default',
      ...(TEST_REPORT === undefined ? [] : ['json']),
      new MissingProgramsReporter(),
    ],
    ...(TEST_REPORT === undefined ? {} : { outputFile: { json: TEST_REPORT } }),
  },
}));
