import type { AppDefinition, Host } from 'wavetank/app';
import { lostRequest } from '../acknowledged.ts';

export const definition: AppDefinition<Host> = {
  name: 'nest',
  cwd: import.meta.dirname,
  migrate: 'node main.ts --migrate',
  start: 'node main.ts',
  request: (_, id) => ({
    f: 'sell',
    value: id,
    perform: (app) => app.fetch(`/tickets/${id}`, { method: 'POST' }),
  }),
  check: async (query, history) => lostRequest(history, await query('SELECT id FROM ticket')),
};
