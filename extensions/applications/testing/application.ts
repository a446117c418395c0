/** Small runs of applications that are written in the test itself. */
import { createPool, type Pool } from 'mysql2/promise';
import { readExploration } from '../explore/read-exploration.ts';
import { runSeed, type SeedRun } from '../explore/seed-runner.ts';
import {
  type AppDefinition,
  defineApp,
  type ExploreRequest,
  type Host,
  type PinnedFault,
} from '../index.ts';

/** The smallest cluster, for two seconds and without faults. */
export const SMALL = { tidbReplicas: 1, tikvReplicas: 1, pdReplicas: 1, runTime: '2s', plan: [] };

export const ONE_CLIENT = {
  name: 'sample',
  instances: 1,
  concurrency: 1,
  pauseMs: 200,
  settleMs: 0,
  // Many of these applications need no database.
  skip: ['sql-succeeds'] as const,
};

export function poolOf({ url }: Host, connectionLimit = 3): Pool {
  return createPool({ uri: url, connectionLimit });
}

export async function createTable(host: Host): Promise<void> {
  await poolOf(host).query('CREATE TABLE t (id INT AUTO_INCREMENT PRIMARY KEY, n INT NOT NULL)');
}

/** A fault on the first instance, from 0.5 s to 1.5 s. */
export function faultOnApp(fault: string, percent?: number): PinnedFault {
  const parameters = percent === undefined ? {} : { percent };
  return { at: '500ms', until: '1500ms', fault, target: 'app-0', parameters };
}

export async function runApp<App>(
  definition: Omit<AppDefinition<App>, 'name'>,
  request: Partial<ExploreRequest> = {},
): Promise<SeedRun> {
  const application = defineApp({ ...ONE_CLIENT, ...definition });
  const { options, given } = await readExploration({ ...SMALL, case: application, ...request });
  return runSeed(options, given, () => false);
}

/** Runs a function once in a simulated process, and returns its result and the run. */
export async function inProcess<T>(
  work: (host: Host) => T | Promise<T>,
  definition: Partial<AppDefinition<unknown>> = {},
  request: Partial<ExploreRequest> = {},
): Promise<{ readonly value: T; readonly run: SeedRun }> {
  const values: T[] = [];
  const run = await runApp(
    {
      start: async (host) => void values.push(await work(host)),
      request: () => ({ f: 'nothing', perform() {} }),
      ...definition,
    },
    { runTime: '1ms', ...request },
  );
  if (values.length === 0) throw new Error(run.cause);
  return { value: values[0] as T, run };
}
