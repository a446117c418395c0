import type { AppDefinition } from 'wavetank/app';
import { lostRequest } from '../acknowledged.ts';

type Main = typeof import('./main.ts');

export const definition: AppDefinition<Main> = {
  name: 'db-migrate',
  cwd: import.meta.dirname,
  migrate: 'db-migrate up',
  start: (host) => host.import<Main>('./main.ts'),
  request: (_, id) => ({ f: 'visit', value: id, perform: (app) => app.visit(id) }),
  check: async (query, history) => lostRequest(history, await query('SELECT id FROM visits')),
};
