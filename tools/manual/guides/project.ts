import {
  cpSync,
  mkdirSync,
  mkdtempSync,
  realpathSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { basename, join } from 'node:path';
import { execa } from 'execa';
import { packageRoot } from '../../../package-root.ts';
import { packInto } from '../../build/pack.ts';

/** Packages that guides install. They are linked, so that no network is needed. */
const LINKED = ['vitest', 'mysql2'];

/** Empty projects in which the packed tarball is installed. */
export class Projects {
  private constructor(private readonly home: string) {}

  /** @param tarball by default, the existing build is packed */
  static async install(tarball?: string): Promise<Projects> {
    const home = realpathSync(mkdtempSync(join(tmpdir(), 'wavetank-guides-')));
    const cwd = join(home, 'installed');
    mkdirSync(cwd);
    const source = tarball ?? (await packInto(home));
    // As the README says: the tarball is part of the project.
    const packed = join(cwd, basename(source));
    cpSync(source, packed);
    writeFileSync(join(cwd, 'package.json'), '{}');
    await execa('npm', ['install', '--offline', '--no-audit', '--save-dev', packed], { cwd });
    for (const name of LINKED) {
      symlinkSync(join(packageRoot(), 'node_modules', name), join(cwd, 'node_modules', name));
    }
    symlinkSync('../vitest/vitest.mjs', join(cwd, 'node_modules', '.bin', 'vitest'));
    return new Projects(home);
  }

  /** Returns the folder of a new project. */
  create(): string {
    const folder = mkdtempSync(join(this.home, 'project-'));
    cpSync(join(this.home, 'installed'), folder, { recursive: true, verbatimSymlinks: true });
    return folder;
  }

  remove(): void {
    rmSync(this.home, { recursive: true, force: true, maxRetries: 3 });
  }
}
