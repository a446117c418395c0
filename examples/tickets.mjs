// A user-defined case: npx wavetank run node_modules/wavetank/examples/tickets.mjs --run-time=1m
import { defineCase } from 'wavetank';

export default defineCase({
  name: 'tickets',
  summary: 'clients draw numbers from a counter; no number is drawn twice',
  tables: [
    'DROP TABLE IF EXISTS tickets',
    'CREATE TABLE tickets (id INT PRIMARY KEY, next BIGINT NOT NULL)',
    'INSERT INTO tickets VALUES (1, 1)',
  ],
  client: () => () => ({
    f: 'draw',
    value: null,
    async perform(session) {
      const { rows } = await session.execute('SELECT next FROM tickets WHERE id = 1 FOR UPDATE');
      const number = Number(rows[0][0]);
      await session.execute(`UPDATE tickets SET next = ${number + 1} WHERE id = 1`);
      return number;
    },
  }),
  rules: {
    'drawn-once': (history) => {
      const drawn = new Map();
      for (const { index, outcome, value } of history) {
        if (outcome !== 'ok') continue;
        const earlier = drawn.get(value);
        if (earlier !== undefined) {
          return { cause: `number ${value} was drawn twice`, ops: [earlier, index] };
        }
        drawn.set(value, index);
      }
      return undefined;
    },
  },
});
