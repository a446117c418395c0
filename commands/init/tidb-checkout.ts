import { spawnSync } from 'node:child_process';
import { existsSync, readdirSync } from 'node:fs';
import { ifPossible } from '../../base/if-possible.ts';
import { textOf } from './project-setup.ts';

export interface TidbCheckout {
  /** A pattern for Wavetank's tarball, which the workflows install. */
  readonly tarball: string;
  readonly hasTarball: boolean;
  /** The version of PD and TiKV that suits this commit. */
  readonly version: string;
}

const TARBALL = /^wavetank-.*\.tgz$/;

/** Undefined unless the current folder is the root of TiDB's repository, or of a fork. */
export function findTidbCheckout(): TidbCheckout | undefined {
  const isTidb = /^module\s+"?github\.com\/pingcap\/tidb"?\s*(\/\/.*)?$/m.test(textOf('go.mod'));
  if (!isTidb || !existsSync('Makefile')) return undefined;
  const folder = ['./.github', '.'].find((path) =>
    ifPossible(() => readdirSync(path))?.some((name) => TARBALL.test(name)),
  );
  return {
    tarball: `${folder ?? './.github'}/wavetank-*.tgz`,
    hasTarball: folder !== undefined,
    version: lastRelease() ?? 'nightly',
  };
}

/** TiDB tags its releases on their branches. Its master has only tags of pre-releases. */
function lastRelease(): string | undefined {
  const { stdout } = spawnSync('git', ['describe', '--tags', '--abbrev=0'], { encoding: 'utf8' });
  return /^v\d+\.\d+\.\d+$/m.exec(stdout ?? '')?.[0];
}
