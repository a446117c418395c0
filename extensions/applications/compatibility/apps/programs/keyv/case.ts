import type { AppDefinition } from 'wavetank/app';
import { lostRequest } from '../acknowledged.ts';

type Main = typeof import('./main.ts');

export const definition: AppDefinition<Main> = {
  name: 'keyv',
  setup: async (host) => (await host.import<Main>('./main.ts')).put(0),
  start: (host) => host.import<Main>('./main.ts'),
  request: (_, id) => ({ f: 'put', value: id, perform: (app) => app.put(id) }),
  check: async (query, history) => lostRequest(history, await query('SELECT id FROM keyv')),
};
