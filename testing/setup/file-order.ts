import { BaseSequencer, type TestSpecification } from 'vitest/node';

/** System tests that take about a minute or more. */
const LONG =
  /\/(?:guides|printed|pairs|installed|run-ends|shrink|library|sampler|unfinished-runs|setting-fates\.property)\.system\.test/;
/** Those that wait for servers and timeouts more than they compute. */
const WAITING =
  /\/(?:real-servers|existing-servers|open-world|preflight|kubernetes|soak|soak-(?:target|ends|queue|command)|quota-contract)\.system\.test/;
/** One of those is begun beside so many others: together they would leave the machine idle. */
const SPACING = 3;

/**
 * Begins long files and long waits early, so that no core is idle at the end. In a fresh clone
 * Vitest knows no durations, and would begin with the files that have the most text.
 */
export class LongFilesFirst extends BaseSequencer {
  override async sort(files: TestSpecification[]): Promise<TestSpecification[]> {
    const sorted = await super.sort(files);
    const long = sorted.filter(({ moduleId }) => LONG.test(moduleId));
    const waiting = sorted.filter(({ moduleId }) => WAITING.test(moduleId));
    const others = sorted.filter((file) => !long.includes(file) && !waiting.includes(file));
    const mixed = [...long, ...others].flatMap((file, i) =>
      i % SPACING === 0 ? [file, ...waiting.splice(0, 1)] : [file],
    );
    return [...mixed, ...waiting];
  }
}
