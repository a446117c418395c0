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

/** Files that replace a module, which takes Vite's module runner. */
const ALONE = ['runner/run/run.test.ts'];

/** Files that wait for servers, installations and timeouts more than they compute. */
const WAITING =
  /(?:real-servers|existing-servers|open-world|preflight|kubernetes|soak-target|soak-ends|soak-queue|soak-command|quota-contract|\/soak)\.test/;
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

export default defineConfig({
  test: {
    projects: [
      {
        extends: true,
        // Files share a process, one after the other: modules are loaded and compiled once.
        test: {
          name: 'together',
          include: ['**/*.test.ts'],
          exclude: ['**/node_modules', 'dist', 'store', ...ALONE],
          isolate: false,
          execArgv: [`--import=${LOADER}`, '--max-semi-space-size=32'],
          experimental: { viteModuleRunner: false, nodeLoader: false },
          setupFiles: 'testing/tune-compiler.ts',
        },
      },
      { extends: true, test: { name: 'alone', include: ALONE } },
    ],
    globalSetup: 'testing/program-folder.ts',
    sequence: { sequencer: EarlyWaits },
    // More than there are cores, because some wait. Projects inherit it, and then ignore the flag.
    ...(!HAS_WORKERS_FLAG && { maxWorkers: Math.ceil(availableParallelism() * 1.5) }),
    // Generous: a busy machine is no failure.
    testTimeout: 300_000,
    hookTimeout: 120_000,
    runner: 'testing/skipping-runner.ts',
    reporters: [
      'default',
      ...(TEST_REPORT === undefined ? [] : ['json']),
      new MissingProgramsReporter(),
    ],
    ...(TEST_REPORT === undefined ? {} : { outputFile: { json: TEST_REPORT } }),
  },
});
