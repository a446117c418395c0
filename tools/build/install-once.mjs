// Installs the packages that an npm script needs, if they are missing. This is plain JavaScript,
// because nothing can compile TypeScript in a fresh clone.
import { spawnSync } from 'node:child_process';
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { join } from 'node:path';

/** These hold most of the files to unpack, and only a complete build or the tests need them. */
const NOT_FOR_START = [
  '@biomejs/biome',
  '@guanmingchiu/sqlparser-ts',
  '@kubernetes/client-node',
  '@types/node',
  '@types/snappyjs',
  '@types/ws',
  'axe-core',
  'bullmq',
  'covertable',
  'dependency-cruiser',
  'fast-check',
  'ioredis',
  'knip',
  'playwright-core',
  'typescript',
  'typescript-7',
  'vitest',
  'ws',
];

// The flags of the npm command that runs this script are inherited, so some are overridden.
const INSTALL = 'npm ci --ignore-scripts --include=dev --dry-run=false --no-audit --no-fund';
const BUILD = 'node --import tsx tools/build/build.ts';

const { devDependencies } = JSON.parse(readFileSync('package.json', 'utf8'));
const { npm_command, npm_config_ignore_scripts, npm_lifecycle_event } = process.env;
const isBuilt = existsSync(join('dist', 'bundle', 'cli.js'));

/** Standard output is left to the outer command, such as `npm pack`, whose output scripts read. */
function run(command, cwd = '.') {
  // On Windows, npm is a batch file, which only a shell can start.
  const { status } = spawnSync(command, { cwd, shell: true, stdio: ['inherit', 2, 2] });
  if (status !== 0) process.exit(status ?? 1);
}

function installAll() {
  const names = Object.keys(devDependencies);
  if (!names.every((name) => existsSync(join('node_modules', name)))) run(INSTALL);
}

/** npm cannot leave out single packages, so it gets a shorter manifest with the same lock file. */
function installForStart() {
  const folder = join('dist', 'install');
  const needed = Object.entries(devDependencies).filter(([name]) => !NOT_FOR_START.includes(name));
  mkdirSync(folder, { recursive: true });
  const manifest = { devDependencies: Object.fromEntries(needed) };
  writeFileSync(join(folder, 'package.json'), JSON.stringify(manifest));
  for (const file of ['package-lock.json', '.npmrc']) copyFileSync(file, join(folder, file));
  run(`${INSTALL} --prefix=.`, folder);
  renameSync(join(folder, 'node_modules'), 'node_modules');
  rmSync(folder, { recursive: true });
}

if (npm_lifecycle_event === 'prestart') {
  if (!existsSync('node_modules')) installForStart();
  if (!isBuilt) run(`${BUILD} start`);
} else if (npm_lifecycle_event === 'prepare') {
  // On first use in a checkout, npx links it into its cache and runs `prepare` again.
  const isLinked = npm_command === 'exec' && isBuilt;
  // npm 10 runs `prepare` even for `npm pack --ignore-scripts`.
  const isIgnored = npm_command === 'pack' && npm_config_ignore_scripts === 'true';
  if (!isLinked && !isIgnored) {
    installAll();
    run(BUILD);
  }
} else installAll();
