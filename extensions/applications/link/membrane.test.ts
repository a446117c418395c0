import { beforeAll, expect, test } from 'vitest';
import { temporaryProjects } from '../../../testing/commands/projects.ts';
import { faultOnApp, inProcess, runApp } from '../testing/application.ts';

const file = temporaryProjects()('values', {
  'app.cjs': `
    const context = new (require('node:async_hooks').AsyncLocalStorage)();
    class SoldOut extends RangeError { code = 'SOLD_OUT'; }
    class Cart {
      #items = [];
      add(item) { return this.#items.push(item), this; }
      *[Symbol.iterator]() { yield* this.#items; }
      toJSON() { return { items: this.#items }; }
    }
    module.exports = {
      SoldOut,
      Cart,
      state: { count: 0 },
      count() { return this.state.count; },
      data: () => ({ at: new Date(5), bytes: Buffer.from('a'), big: 1n, list: [{ n: null }] }),
      buy: async () => { throw new SoldOut('none left', { cause: new Error('empty') }); },
      fill(list) { list.push({ n: list.length }); },
      clone: (value) => structuredClone(Object.freeze(value)),
      within: (name, work) => context.run(name, work),
      current: () => context.getStore(),
      handle: async (request) => Response.json([request.headers.get('a'), await request.text()], { status: 201 }),
      prices: () => new Map([['cup', 3]]),
    };`,
});

interface Cart extends Iterable<string> {
  add(item: string): Cart;
}

interface App {
  readonly SoldOut: ErrorConstructor;
  readonly Cart: new () => Cart;
  readonly state: { count: number };
  count(): number;
  data(): unknown;
  buy(): Promise<void>;
  fill(list: unknown[]): void;
  clone(value: unknown): unknown;
  within<T>(name: string, work: () => T): T;
  current(): string | undefined;
  handle(request: Request): Promise<Response>;
  prices(): Map<string, number>;
}

/** One process serves all of these, because its start costs more than they do. */
const USES: Record<string, [use: (app: App) => unknown, expected: unknown]> = {
  'data is returned as a copy, which outlives the process': [
    (app) => app.data(),
    { at: new Date(5), bytes: Buffer.from('a'), big: 1n, list: [{ n: null }] },
  ],
  'exported state is live': [
    (app) => {
      app.state.count = 7;
      return app.count();
    },
    7,
  ],
  'classes are constructed and iterated': [
    (app) => {
      const cart = new app.Cart().add('cup').add('pot');
      return [cart instanceof app.Cart, ...cart];
    },
    [true, 'cup', 'pot'],
  ],
  'an error keeps its class, code and cause': [
    (app) =>
      app.buy().catch((error) => {
        const { message, code, cause } = error;
        return [
          error instanceof app.SoldOut,
          error instanceof RangeError,
          message,
          code,
          cause.message,
        ];
      }),
    [true, true, 'none left', 'SOLD_OUT', 'empty'],
  ],
  'the application fills a list of the test': [
    (app) => {
      const list = ['first'];
      app.fill(list);
      return list;
    },
    ['first', { n: 1 }],
  ],
  'an argument can be frozen and cloned': [
    (app) => app.clone({ a: [1, { b: 2 }] }),
    { a: [1, { b: 2 }] },
  ],
  "a callback runs on virtual time, and continues the application's context": [
    (app) =>
      app.within('transaction', async () => {
        const startMs = Date.now();
        await new Promise((resolve) => setTimeout(resolve, 60_000));
        return `${app.current()} ${Date.now() - startMs}`;
      }),
    'transaction 60000',
  ],
  'a request and a response cross with their bodies': [
    async (app) => {
      const init = { method: 'POST', headers: { a: 'b' }, body: 'text' };
      const response = await app.handle(new Request('http://localhost/', init));
      return [response instanceof Response, response.status, await response.json()];
    },
    [true, 201, ['b', 'text']],
  ],
  'a map is a map': [(app) => [app.prices() instanceof Map, app.prices().get('cup')], [true, 3]],
};

const results = new Map<string, unknown>();

beforeAll(async () => {
  await inProcess(async (host) => {
    const app = await host.import<App>(file);
    for (const [title, [use]] of Object.entries(USES)) {
      results.set(title, await (async () => use(app))().catch((error) => error));
    }
  });
});

test.each(Object.entries(USES))('%s', (title, [, expected]) => {
  expect(results.get(title)).toEqual(expected);
});

test('the history keeps the data of an object whose process was killed', async () => {
  let first: Cart | undefined;
  const seen: unknown[] = [];
  const perform = (app: App): Cart => {
    const cart = new app.Cart().add('cup');
    first ??= cart;
    return cart;
  };
  const { cause } = await runApp(
    {
      start: (host) => host.import<App>(file),
      request: () => ({ f: 'cart', perform }),
      check(_, [op]) {
        seen.push(op?.value);
        first?.add('pot');
      },
    },
    { plan: [faultOnApp('kill')] },
  );
  expect(seen).toEqual([{ items: ['cup'] }]);
  expect(cause).toContain('this object ended with its process (app-0): keep a copy of its data');
});
