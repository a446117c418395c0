import type { AppDefinition } from 'wavetank/app';

type Main = typeof import('./main.ts');

const WORK_MS = 100;

export const definition: AppDefinition<Main> = {
  name: 'verrou',
  concurrency: 4,
  setup: async (host) => (await host.import<Main>('./main.ts')).workUnderLock(WORK_MS),
  start: (host) => host.import<Main>('./main.ts'),
  request: () => ({ f: 'work', perform: (app) => app.workUnderLock(WORK_MS) }),
  check(_, history) {
    const worked = history.filter((op) => op.outcome === 'ok' && typeof op.value === 'number');
    worked.sort((a, b) => Number(a.value) - Number(b.value));
    for (const [at, op] of worked.entries()) {
      const next = worked[at + 1];
      if (next === undefined || Number(next.value) - Number(op.value) >= WORK_MS) continue;
      return { cause: 'two requests held the lock together', ops: [op.index, next.index] };
    }
    return undefined;
  },
};
