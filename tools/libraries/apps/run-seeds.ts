/** `run-seeds <file of an application> <seed>…`: prints a line with the result of each seed. */
import { pathToFileURL } from 'node:url';
import { simulate } from 'wavetank';
import type { SeedResult } from '../seed-result.ts';
import { bankCase, bankCounts } from './bank-case.ts';
import { limiterCase, limiterCounts } from './limiter-case.ts';

const [file = '', ...seeds] = process.argv.slice(2);
const { caseOf, countsOf, runTime } = file.endsWith('rate-limiter-flexible.ts')
  ? { caseOf: limiterCase, countsOf: limiterCounts, runTime: '30s' }
  : { caseOf: bankCase, countsOf: bankCounts, runTime: '8s' };
const application = caseOf(pathToFileURL(file));

for (const seed of seeds) {
  const { hash, checks, history } = await simulate({ case: application, seed, runTime });
  const succeeded = history.filter(({ outcome }) => outcome === 'ok');
  const result: SeedResult = {
    seed,
    hash,
    counts: { ...countsOf(succeeded), 'failed requests': history.length - succeeded.length },
    problems: checks
      .filter(({ verdict }) => verdict !== 'valid')
      .map(({ name, verdict, cause }) => ({ name, verdict, cause })),
  };
  process.stdout.write(`seed ${JSON.stringify(result)}\n`);
}
