import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { temporaryProjects } from '../../../testing/commands/projects.ts';
import type { AppDefinition, Host } from '../index.ts';
import { faultOnApp, inProcess, runApp } from '../testing/application.ts';

const project = temporaryProjects();

const folder = dirname(
  project('shop', {
    'main.cjs': `
      const { DB_HOST: host, DB_PORT: port, GREETING } = process.env;
      const pool = require('./pool.cjs')({ host, port });
      const server = require('node:http').createServer(async (request, response) => {
        await pool.query('INSERT INTO notes (text) VALUES (?)', [GREETING + process.argv[2]]);
        response.end();
      });
      if (require.main === module) pool.query('SELECT 1').then(() => server.listen(3000));`,
    'pool.cjs': `
      module.exports = (address) =>
        require('mysql2/promise').createPool({ ...address, user: 'shop', password: 'any', database: 'shop' });`,
    'migrate.cjs': `
      require('node:fs').appendFileSync(__dirname + '/migrations.log', 'ran\\n');
      const pool = require('./pool.cjs')({ host: '127.0.0.1', port: 3306 });
      (async () => {
        await pool.query('CREATE TABLE users (id INT PRIMARY KEY, data JSON, photo BLOB, at DATETIME(3), price DECIMAL(6,2))');
        await pool.query(\`CREATE TABLE notes (id INT AUTO_INCREMENT PRIMARY KEY, text TEXT, user INT DEFAULT 1,
          size INT AS (LENGTH(text)), FOREIGN KEY (user) REFERENCES users (id))\`);
        await pool.query(\`INSERT INTO users VALUES (1, '{"a": [1]}', x'00ff', '2020-01-02 03:04:05.678', 1.50)\`);
        await pool.query("INSERT INTO notes (text) VALUES ('first')");
        await pool.end();
      })();`,
    'exits.cjs': 'setTimeout(() => process.exit(0), 1000); setInterval(() => {}, 10);',
    'fails.cjs': `
      require('./pool.cjs')({}).query('SELECT * FROM absent').catch(() => {
        console.error('no schema');
        process.exit(2);
      });`,
  }),
);

const SHOP: Omit<AppDefinition<Host>, 'name'> = {
  migrate: `node ${folder}/migrate.cjs && node ${folder}/exits.cjs`,
  start: `GREETING=$WORD node ${folder}/main.cjs ' world'`,
  env: { WORD: 'hello', DB_HOST: 'db.example', DB_PORT: '25060' },
  request: () => ({ f: 'note', perform: (app) => app.fetch('/', { method: 'POST' }) }),
};

test('a service runs from its commands, with any account, and is migrated once', async () => {
  const rows: unknown[] = [];
  const check: AppDefinition['check'] = async (query) => {
    const users = await query(
      "SELECT CONCAT_WS(' ', data, HEX(photo), at, price) AS user FROM users",
    );
    rows.push([...users, ...(await query('SELECT DISTINCT text, size FROM notes ORDER BY size'))]);
  };
  const [cold, warm] = [await runApp({ ...SHOP, check }), await runApp({ ...SHOP, check })];
  expect([cold.verdict, cold.result.hash]).toEqual(['valid', warm.result.hash]);
  expect(rows[1]).toEqual([
    { user: '{"a": [1]} 00FF 2020-01-02 03:04:05.678 1.50' },
    { text: 'first', size: 5 },
    { text: 'hello world', size: 11 },
  ]);
  expect(readFileSync(`${folder}/migrations.log`, 'utf8')).toBe('ran\n');
});

test.each(['start', 'migrate'])(
  'a failure of %s shows its statement and its output',
  async (member) => {
    const { request, start } = SHOP;
    const { verdict, cause } = await runApp({
      request,
      start,
      [member]: `node ${folder}/fails.cjs`,
    });
    expect(verdict).toBe('unknown');
    expect(cause).toMatch(
      /called process\.exit\(2\), at fails\.cjs:4:\d+; its last statement was /,
    );
    expect(cause).toMatch(/SELECT \* FROM absent → 1146 .*its last output was:\s+no schema$/s);
  },
);

test('a service that never gets over a start without SQL is found, with that error', async () => {
  const main = project('stuck', {
    'main.cjs': `
      const pool = require('mysql2/promise').createPool(process.env.DATABASE_URL);
      const ready = pool.query('SELECT 42');
      ready.catch(() => {});
      require('node:http').createServer((_, response) => {
        ready.then(() => response.end(), () => response.writeHead(500).end());
      }).listen(3000);`,
  });
  const plan = [
    { at: '500ms', until: '1s', fault: 'kill', target: 'app-0' },
    { at: '500ms', until: '1500ms', fault: 'cut', target: 'app-0', parameters: { percent: 100 } },
  ];
  const { check, cause } = await runApp({ request: SHOP.request, start: `node ${main}` }, { plan });
  expect(check).toBe('app.recovers');
  expect(cause).toMatch(/still fails: HTTP 500; its last SQL error was connect → connection lost/);
});

const NOTES = {
  'package.json': JSON.stringify({
    type: 'module',
    scripts: {
      prestart: 'node migrate.js',
      start: 'node --import tsx main.ts',
      poststart: 'node absent.js',
    },
  }),
  'pool.js': `
    import { createPool } from 'mysql2/promise';
    export default createPool({ uri: process.env.DATABASE_URL, ssl: { verifyIdentity: true } });`,
  'migrate.js': `
    import pool from './pool.js';
    await pool.query(\`CREATE TABLE notes (text VARCHAR(9) UNIQUE CHECK (text <> ''),
      tags JSON DEFAULT (JSON_ARRAY('"')), FULLTEXT (text))\`);
    await pool.query('CREATE VIEW texts AS SELECT text FROM notes');
    await pool.end();`,
  'main.ts': `
    import { createServer } from 'node:http';
    import pool from './pool.js';
    const sql: string = process.env.SQL ?? "INSERT IGNORE INTO notes (text) VALUES ('a'), ('A'), ('')";
    if (process.env.METRICS) createServer((_, response) => response.end()).listen(9464);
    await pool.query('SELECT 1');
    createServer((_, response) => {
      pool.query(sql).then(() => response.end(), () => response.writeHead(500).end());
    }).listen(3000);`,
};

describe('a service with scripts, TLS and the SQL of MySQL', () => {
  const cwd = dirname(project('notes', NOTES));
  const notes = {
    cwd,
    database: 'mysql',
    start: 'npm start',
    request: SHOP.request,
    skip: [],
  } as const;

  test('starts with npm start, and each run has the whole schema of prestart', async () => {
    const rows: unknown[] = [];
    const check: AppDefinition['check'] = async (query) =>
      void rows.push(...(await query('SELECT * FROM notes')));
    const { cause } = await runApp({ ...notes, check }, { plan: [faultOnApp('cut', 50)] });
    expect([cause, rows]).toEqual(['', [{ text: 'a', tags: '["\\""]' }]]);
  });

  test('is refused once it reads its view', async () => {
    const { cause } = await runApp({ ...notes, env: { SQL: 'SELECT * FROM texts' } });
    expect(cause).toMatch(/^Wavetank does not simulate the use of the view texts/);
  });

  test('needs env.PORT if a metrics server listens first', async () => {
    const without = await runApp({ ...notes, env: { METRICS: '1' } });
    expect(without.cause).toMatch(/^no request sent any SQL.* 9464 and 3000.* set env\.PORT/);
    expect((await runApp({ ...notes, env: { METRICS: '1', PORT: '3000' } })).verdict).toBe('valid');
  });
});

test("a transport of pino gets its lines in the service's own thread", async () => {
  const file = project('logging', {
    'main.cjs': `
      const ThreadStream = require('thread-stream');
      const stream = new ThreadStream({ filename: __dirname + '/transport.mjs', workerData: { mark: '>' } });
      globalThis.lines = [];
      stream.write('early');
      stream.on('ready', () => (stream.write('late'), stream.end()));
      exports.lines = () => require('events').once(stream, 'close').then(() => lines);`,
    'transport.mjs': `
      import { Writable } from 'node:stream';
      import { setTimeout } from 'node:timers/promises';
      export default ({ mark }) =>
        setTimeout(50, new Writable({ write: (line, _, done) => (lines.push(mark + line), done()) }));`,
  });
  const { value, run } = await inProcess(async (host) =>
    (await host.import<{ lines(): string[] }>(file)).lines(),
  );
  expect([value, run.verdict]).toEqual([['>early', '>late'], 'valid']);
});

describe('the first line names the limit and its remedy:', () => {
  const serving = (handler: string) =>
    `require('http').createServer((_, response) => ${handler}).listen(3000)`;
  const redis = "require('net').connect(6379)";
  const withoutRedis = /Redis is not simulated: configure the service without it/;

  test.each([
    ['cluster', "require('cluster').fork()", /cluster\.fork.* not simulated.*"instances"/],
    ['Redis at the start', redis, withoutRedis],
    ['Redis in a crash', serving(redis), withoutRedis],
    ['Redis behind a hang', serving(`${redis}.on('error', () => {})`), withoutRedis],
    [
      'another host',
      serving("fetch('http://mail.invalid').catch(() => response.writeHead(500).end())"),
      /mail\.invalid:80.*"stubs"/,
    ],
  ])('%s', async (name, source, expected) => {
    const cwd = dirname(project(name, { 'main.cjs': source }));
    const { verdict, cause } = await runApp({ cwd, start: 'node main.cjs', request: SHOP.request });
    expect([verdict, cause.split('\n')[0]]).toEqual(['unknown', expect.stringMatching(expected)]);
  });
});
