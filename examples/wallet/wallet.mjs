import { defineApp } from 'wavetank/app';

export default defineApp({
  name: 'wallet',
  cwd: import.meta.dirname,
  migrate: 'node migrate.ts',
  start: 'node server.ts',
  request(random, order) {
    const path = `/${random.nextInt(3)}/${order}`;
    return { f: 'pay', value: order, perform: (app) => app.fetch(path, { method: 'POST' }) };
  },
  async check(query, history) {
    const rows = await query('SELECT order_id, COUNT(*) AS times FROM payments GROUP BY order_id');
    const paid = new Map(rows.map(({ order_id, times }) => [order_id, times]));
    for (const { request: order, outcome, index } of history) {
      const times = paid.get(order) ?? 0;
      if (times > 1 || (times === 0 && outcome === 'ok')) {
        return { cause: `order ${order} was paid ${times} times`, ops: [index] };
      }
    }
  },
});
