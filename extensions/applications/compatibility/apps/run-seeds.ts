/** `run-seeds <file of an application> <seed>…`: prints a line with the result of each seed. */
import { pathToFileURL } from 'node:url';
import { type Op, simulate } from 'wavetank';
import { type Application, defineApp } from 'wavetank/app';
import type { LibrarySeedResult } from '../seed-result.ts';
import { bankCase, bankCounts } from './bank-case.ts';
import { limiterCase, limiterCounts } from './limiter-case.ts';

interface Subject {
  readonly application: Application;
  readonly countsOf: (succeeded: readonly Op[]) => Record<string, number>;
  readonly runTime: string;
}

async function subjectOf(file: URL): Promise<Subject> {
  if (file.pathname.endsWith('/case.ts')) {
    const application = defineApp((await import(file.href)).definition);
    return { application, countsOf: ({ length }) => ({ requests: length }), runTime: '30s' };
  }
  return file.pathname.endsWith('/rate-limiter-flexible.ts')
    ? { application: limiterCase(file), countsOf: limiterCounts, runTime: '30s' }
    : { application: bankCase(file), countsOf: bankCounts, runTime: '8s' };
}

const [file = '', ...seeds] = process.argv.slice(2);
const { application, countsOf, runTime } = await subjectOf(pathToFileURL(file));

for (const seed of seeds) {
  const { hash, checks, history } = await simulate({ case: application, seed, runTime });
  const succeeded = history.filter(({ outcome }) => outcome === 'ok');
  const result: LibrarySeedResult = {
    seed,
    hash,
    counts: { ...countsOf(succeeded), 'failed requests': history.length - succeeded.length },
    problems: checks
      .filter(({ verdict }) => verdict !== 'valid')
      .map(({ name, verdict, cause }) => ({ name, verdict, cause })),
  };
  process.stdout.write(`seed ${JSON.stringify(result)}\n`);
}
