import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { runApp } from '../../testing/application.ts';
import { temporaryProjects } from '../../testing/projects.ts';
import type { AppDefinition, Host } from '../index.ts';
import { commandsOf } from './command.ts';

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

describe('a command', () => {
  const surroundings = { cwd: folder, env: {} };

  test('may name the executable of a package, or a TypeScript runner', () => {
    const [bin, runner] = commandsOf(
      'npx vitest run && cross-env A=1 tsx src/main.ts',
      surroundings,
    );
    expect(bin?.args).toEqual([expect.stringMatching(/vitest\.mjs$/), 'run']);
    expect(runner).toMatchObject({ env: { A: '1' }, hasTypeScript: true });
  });

  test.each([
    ['npm start', 'copy the command from the scripts of package.json'],
    ['node main.js | pino-pretty', '"|" needs a shell'],
    ['python3 app.py', '"python3" is not a Node program'],
    ['node', 'node needs a file'],
  ])('such as %s is refused', (line, message) => {
    expect(() => commandsOf(line, surroundings)).toThrow(message);
  });
});
