import type { AppDefinition } from 'wavetank/app';

type Main = typeof import('./main.ts');

export const definition: AppDefinition<Main> = {
  name: 'better-auth',
  setup: async (host) => (await host.import<Main>('./main.ts')).createTables(),
  start: (host) => host.import<Main>('./main.ts'),
  request: (_, id) => ({ f: 'found', value: id, perform: (app) => app.found(`n${id}`) }),
  async check(query) {
    const [orphan] = await query<{ name: string }>(
      'SELECT o.name FROM organization o LEFT JOIN member m ON m.organizationId = o.id ' +
        'WHERE m.id IS NULL',
    );
    return orphan && { cause: `the organization ${orphan.name} has no member` };
  },
};
