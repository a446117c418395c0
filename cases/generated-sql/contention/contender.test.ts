import { expect, test } from 'vitest';
import { ScriptedDatabase } from '../../../testing/runs/scripted-database.ts';
import { Choices } from '../../shared/choices.ts';
import { Client } from '../../shared/client/client.ts';
import type { ServerTraits } from '../server.ts';
import { Contender } from './contender.ts';
import { SharedRows } from './shared-rows.ts';

test.each([
  { number: 1, avoidsCorruption: true, verbs: ['INSERT IGNORE'] },
  { number: 1, avoidsCorruption: false, verbs: ['INSERT', 'INSERT IGNORE'] },
  { number: 2, avoidsCorruption: true, verbs: ['INSERT', 'INSERT IGNORE'] },
])(
  'client $number follows a mere lock with $verbs if avoiding corruption is $avoidsCorruption',
  async ({ number, avoidsCorruption, verbs }) => {
    const rows = new SharedRows(() => 0, false);
    const row = [1, 1, rows.newToken()];
    // No write affects a row.
    const database = new ScriptedDatabase((sql) => (sql.startsWith('SELECT id') ? [row] : []));
    const avoidedDefects = avoidsCorruption ? (['missed duplicate'] as const) : [];
    const ctx = { ...database.context, avoidedDefects };
    const client = new Client(ctx, { process: 0, processes: 1, node: 0, spread: false });
    const contender = new Contender(client, {
      number,
      server: { dialect: 'tidb', canDefer: true, isOptimistic: false } as ServerTraits,
      choices: new Choices(ctx.rng('choices')),
      rows,
      schedule: undefined,
      found: () => {},
    });
    for (let turn = 0; turn < 60; turn++) await database.during(contender.attempt(60_000_000));
    const sent = database.seen.map(({ sql }) => sql).join('\n');
    const afterLock = [...sent.matchAll(/^(?:UPDATE|DELETE) .*\n(INSERT.*) INTO/gm)];
    expect(new Set(afterLock.map(([, verb]) => verb))).toEqual(new Set(verbs));
  },
);
