// The only file besides the test that knows Wavetank. It is also a case for the command line:
//
//   npx wavetank run examples/wallet/wallet.mjs --seed 2
import { defineApp } from 'wavetank/app';

/** @param {string} file the implementation of `pay` */
export const walletWith = (file) =>
  defineApp({
    name: 'wallet',
    setup: async (host) => (await host.import('./database.ts')).migrate(),
    start: (host) => host.import(file),
    request(random, order) {
      const wallet = random.nextInt(3);
      return { f: 'pay', value: order, perform: (app) => app.pay(wallet, order) };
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

export default walletWith('./pay.ts');
