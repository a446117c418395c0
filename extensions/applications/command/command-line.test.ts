import { dirname, join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryProjects } from '../../../testing/commands/projects.ts';
import { commandsOf } from './command-line.ts';

const scripts = {
  start: 'npm run -s serve -- --port 80',
  serve: 'cross-env A=1 node main.js',
  predb: 'node before.js',
  db: 'node db.js',
  postdb: 'node after.js',
  loop: 'npm run loop',
};
const cwd = dirname(
  temporaryProjects()('scripts', {
    'package.json': `\ufeff${JSON.stringify({ scripts })}`,
    'bin/www': '#!/usr/bin/env node\r\n',
    'node_modules/.bin/tool':
      '#!/bin/sh\nexport NODE_PATH="/store"\nexec node  "$basedir/../tool/cli.js" "$@"\n',
    '.env': 'loaded',
    'node_modules/.bin/dotenv': `#!/usr/bin/env node
      process.env.B = require('fs').readFileSync(process.argv[3], 'utf8');
      require('child_process').spawn(process.argv[5], process.argv.slice(6), {});`,
    'node_modules/.bin/env-cmd': `#!/usr/bin/env node
      import('child_process').then(({ spawn }) =>
        spawn(process.argv[3], [], { shell: true, env: { ...process.env, B: 'loaded' } }));`,
    'node_modules/.bin/native': '#!/bin/sh\nexec "$basedir/../native/bin" "$@"\n',
  }),
);
const tool = join(cwd, 'node_modules', 'tool', 'cli.js');
const commands = (line: string) => commandsOf(line, { cwd, env: {} });

test.each([
  ['npm start', [['main.js', '--port', '80']]],
  ["pnpm serve --name 'a $b'", [['main.js', '--name', 'a $b']]],
  ['yarn run db', [['before.js'], ['db.js'], ['after.js']]],
  ['node --run db', [['db.js']]],
  ['tool up && pnpm exec tool && yarn tool && npx -y tool', [[tool, 'up'], [tool], [tool], [tool]]],
  ['./bin/www', [[join(cwd, 'bin', 'www')]]],
  [
    'node --watch -r dotenv/config main.js --watch',
    [['-r', 'dotenv/config', 'main.js', '--watch']],
  ],
])('%s runs the same files as in a shell', (line, args) => {
  expect(commands(line).map((command) => command.args)).toEqual(args);
});

test("a command has the variables of its script, and of pnpm's executable", () => {
  expect(commands('npm start && tool')).toMatchObject([
    { env: { A: '1', npm_lifecycle_event: 'serve' } },
    { env: { NODE_PATH: '/store' } },
  ]);
});

test.each([
  'dotenv -e .env -- npm run serve -- loaded',
  'npx dotenv -e .env -- cross-env A=1 node main.js loaded',
  "A=1 ./node_modules/.bin/env-cmd --use-shell 'node main.js $B'",
])('%s runs the inner command with the loaded variables', (line) => {
  expect(commands(line)).toMatchObject([
    { args: ['main.js', 'loaded'], env: { A: '1', B: 'loaded' } },
  ]);
});

test('NODE_OPTIONS applies to the command of dotenv, but not to dotenv itself', () => {
  expect(commands('NODE_OPTIONS="-r ./absent.js" dotenv -e .env -- node main.js')).toMatchObject([
    { env: { NODE_OPTIONS: '-r ./absent.js' } },
  ]);
});

test.each([
  'tsx watch main.js',
  'node --import tsx main.js',
  'node --loader=ts-node/esm main.js',
  'NODE_OPTIONS="--import tsx/esm" node main.js',
])("%s uses Wavetank's compiler", (line) => {
  const [command] = commands(line);
  expect([command?.hasTypeScript, command?.args.at(-1)]).toEqual([true, 'main.js']);
  expect(JSON.stringify([command?.args, command?.env])).not.toMatch(/tsx|ts-node|watch/);
});

test.each([
  ['npm run dev', 'has no script "dev"; it has start, serve'],
  ['npm run loop', 'calls itself'],
  ['npm start -w api', 'set "cwd" to choose a package'],
  ['node main.js | pino-pretty', '"|" needs a shell'],
  ['python3 app.py', '"python3" is not a Node program'],
  ['native', '"native" is not a Node program'],
  ['dotenv -e absent -- node main.js', /started no command: Error: ENOENT.*'absent'$/],
  ['node', 'node needs a file'],
])('%s is refused', (line, message) => {
  expect(() => commands(line)).toThrow(message);
});
