// Lets `npm start` and `npm test` work in a fresh clone, where nothing can compile TypeScript yet.
import { spawnSync } from 'node:child_process';
import { existsSync } from 'node:fs';

if (!existsSync('node_modules')) {
  // The tests build for themselves.
  const isForTests = process.env.npm_lifecycle_event?.startsWith('pretest');
  const command = isForTests ? 'npm ci --ignore-scripts' : 'npm ci';
  // On Windows, npm is a batch file, which only a shell can start.
  process.exitCode = spawnSync(command, { shell: true, stdio: 'inherit' }).status ?? 1;
}
