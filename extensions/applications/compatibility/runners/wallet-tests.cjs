/** The same tests of the wallet example for every test runner and module format. */
const assert = require('node:assert');
const { join } = require('node:path');

const WALLET = join(__dirname, '../../../../examples/wallet');
const CUTS = ['app-0', 'app-1'].map((target) => {
  return { at: '1s', until: '6s', fault: 'cut', target, parameters: { percent: 10 } };
});
const OPTIONS = {
  runTime: '6s',
  plan: CUTS,
  shrink: false,
  out: join(__dirname, '../../../../dist/runners'),
};

async function requireFailure(exploring, message) {
  const error = await exploring.catch((thrown) => thrown);
  assert.match(String(error.message), message);
  const { verdict, check, isConfirmed } = error.failure;
  assert.deepStrictEqual([verdict, check, isConfirmed], ['invalid', 'app.check', true]);
}

/** @param assertEmpty an assertion of the test runner */
module.exports = function walletTests({ defineApp, explore }, test, assertEmpty) {
  test('a definition in a file finds the double payment', () =>
    requireFailure(explore({ case: join(WALLET, 'wallet.mjs'), ...OPTIONS }), /paid 2 times/));

  test("a definition in the test fails by the runner's own assertion, at its line", () => {
    const wallet = defineApp({
      name: 'wallet',
      setup: (host) => host.import(join(WALLET, 'migrate.ts')),
      start: (host) => host.import(join(WALLET, 'pay.ts')),
      request: (_, order) => ({
        f: 'pay',
        async perform(app) {
          await new Promise((resolve) => setTimeout(resolve, 100 * Math.random()));
          await app.pay(0, order);
        },
      }),
      async check(query) {
        assertEmpty(await query('SELECT order_id FROM payments GROUP BY 1 HAVING COUNT(*) > 1'));
      },
    });
    return requireFailure(
      explore({ case: wallet, ...OPTIONS }),
      /order_id.*, at \w+\.test\.[cm]js/,
    );
  });
};
