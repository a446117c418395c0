import type { AppDefinition } from 'wavetank/app';
import { lostRequest } from '../acknowledged.ts';
import type { Enqueue } from './main.ts';

type Main = typeof import('./main.ts');

/** A job may run again once it counts as stalled, which takes 30 s. */
const SOON_MS = 1000;

const lastRunMs = new Map<number, number>();
let repeated: number | undefined;

function ran(id: number): void {
  if (Date.now() - (lastRunMs.get(id) ?? 0) < SOON_MS) repeated ??= id;
  lastRunMs.set(id, Date.now());
}

export const definition: AppDefinition<{ enqueue: Enqueue }> = {
  name: 'queue',
  database: 'mysql',
  settleMs: 120_000,
  async setup(host) {
    lastRunMs.clear();
    repeated = undefined;
    await (await host.import<Main>('./main.ts')).createTables();
  },
  async start(host) {
    const { startWorker } = await host.import<Main>('./main.ts');
    return { enqueue: await startWorker(ran) };
  },
  request: (_, id) => ({ f: 'enqueue', value: id, perform: (app) => app.enqueue(id) }),
  check(_, history) {
    if (repeated !== undefined) return { cause: `two workers ran job ${repeated}` };
    return lostRequest(
      history,
      [...lastRunMs.keys()].map((id) => ({ id })),
    );
  },
};
