import { execFileSync } from 'node:child_process';
import { cpSync, existsSync } from 'node:fs';
import { join } from 'node:path';
import { inject } from 'vitest';
import { findProgram, systemProgram } from './system-package.ts';

/** MariaDB would create a redo log of 100 MB; tests need 4. */
const SMALL = ['--innodb-log-file-size=4M', '--innodb-flush-method=nosync'];
const USER = process.getuid?.() === 0 ? ['--user=root'] : [];

/**
 * Fills a folder with the data of a new server, whose root has no password, and returns the command
 * that starts it. Initialising takes longer than starting, so it is done once for each process.
 */
export function newMariaDb(folder: string): string[] {
  const server = systemProgram('mariadbd', 'mariadb-server');
  // `npm run docs:guides` runs outside Vitest, and starts one server.
  const shared = 'VITEST' in process.env ? inject('programs') : folder;
  // A starting server deletes all temporary tables in its tmpdir, also those of other servers.
  const common = [`--tmpdir=${folder}`, ...USER, ...SMALL];
  const template = join(shared, `mariadb-${process.pid}`);
  if (!existsSync(template)) {
    // By default, root is authenticated by the name of the operating system user.
    const login = ['--auth-root-authentication-method=normal', '--skip-name-resolve'];
    const install = findProgram('mariadb-install-db') ?? 'mariadb-install-db';
    const data = ['--no-defaults', `--datadir=${template}`, ...common];
    execFileSync(install, [...data, ...login, '--skip-test-db'], { stdio: 'pipe' });
  }
  const data = join(folder, 'data');
  cpSync(template, data, { recursive: true });
  return [server, '--no-defaults', `--datadir=${data}`, ...common];
}
