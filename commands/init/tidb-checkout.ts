import { existsSync, readdirSync } from 'node:fs';
import { ifPossible } from '../../base/if-possible.ts';
import { git, textOf } from './project-setup.ts';

export interface TidbCheckout {
  /** A pattern for Wavetank's tarball, which the workflows install. */
  readonly tarball: string;
  readonly hasTarball: boolean;
  /** The version of PD and TiKV that suits this commit. */
  readonly version: string;
  /** False if that is a guess. */
  readonly isVersionSure: boolean;
  /** The comment with which its files begin, and an empty line; empty if they have none. */
  readonly licence: string;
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
    ...versionOfCheckout(),
    licence: licenceIn(textOf('Makefile')),
  };
}

function licenceIn(makefile: string): string {
  const [header = ''] = /^(?:#.*\n)+/.exec(makefile.replaceAll('\r\n', '\n')) ?? [];
  return header.includes('License') ? `${header}\n` : '';
}

/**
 * TiDB tags its releases on their branches, and its master has only tags of pre-releases. A fork
 * may have no tags, or tags of its own.
 */
function versionOfCheckout(): Pick<TidbCheckout, 'version' | 'isVersionSure'> {
  const tag = git('describe', '--tags', '--abbrev=0');
  const branch = git('branch', '--show-current');
  const [, line] = /release-(\d+\.\d+)/.exec(branch) ?? [];
  const [release] = /^v\d+\.\d+\.\d+(?!\d|-(?:alpha|beta|rc))/.exec(tag) ?? [];
  if (line !== undefined && !release?.startsWith(`v${line}.`))
    return { version: `v${line}.0`, isVersionSure: false };
  if (release !== undefined) return { version: release, isVersionSure: true };
  return { version: 'nightly', isVersionSure: ['master', 'main'].includes(branch) };
}
