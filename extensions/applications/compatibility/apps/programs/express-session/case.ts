import type { AppDefinition, Host } from 'wavetank/app';
import { lostRequest } from '../acknowledged.ts';

export const definition: AppDefinition<Host> = {
  name: 'express-session',
  cwd: import.meta.dirname,
  start: 'node main.ts',
  request: (_, id) => ({
    f: 'visit',
    value: id,
    perform: (app) => app.fetch(`/visits/${id}`, { method: 'POST' }),
  }),
  check: async (query, history) =>
    lostRequest(history, await query("SELECT data->>'$.visit' AS id FROM sessions")),
};
