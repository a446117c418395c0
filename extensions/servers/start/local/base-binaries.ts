/** Finds the binaries that `--base` names. */
import { existsSync, statSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { UsageError } from '../../../../base/usage-error.ts';
import type { NodeKind } from '../../../../cluster/shared/node-kind.ts';
import { findProgram } from '../../../../runner/settings/find-program.ts';
import { isVersionOfTiup } from '../../../../runner/settings/tidb-version.ts';
import { type Binaries, binaryAt, componentsFolder, installedIn } from './binaries.ts';
import { reportsRelease } from './reported-version.ts';

/**
 * The base has the build's PD and TiKV, unless its folder or its version has others. Throws a
 * `UsageError` if it has no `tidb-server`.
 */
export function baseBinaries(base: string, { storage }: Binaries): Binaries {
  const find = finderOf(base);
  const tidb = binaryAt(find('tidb'));
  if (tidb === undefined) throw missing(base);
  if (!reportsRelease(tidb.path)) {
    throw new UsageError(
      `--base: ${tidb.path} is no TiDB, or cannot run on this machine, because its -V prints no "Release Version": name a tidb-server`,
    );
  }
  if (storage === undefined) return { tidb };
  const pd = binaryAt(find('pd')) ?? storage.pd;
  return { tidb, storage: { pd, tikv: binaryAt(find('tikv')) ?? storage.tikv } };
}

function finderOf(base: string): (component: NodeKind) => string | undefined {
  if (isVersionOfTiup(base)) return (component) => installedIn(component, base);
  if (!isFolder(base))
    return (component) => (component === 'tidb' ? findProgram(resolve(base)) : undefined);
  return (component) =>
    findProgram(resolve(base, `${component}-server`)) ??
    findProgram(resolve(base, 'bin', `${component}-server`));
}

function isFolder(path: string): boolean {
  return existsSync(path) && statSync(path).isDirectory();
}

function missing(base: string): UsageError {
  if (isVersionOfTiup(base)) {
    return new UsageError(
      `--base: no tidb-server of ${base} in ${componentsFolder()}\ninstall with: tiup install tidb:${base}`,
    );
  }
  if (isFolder(base)) {
    return new UsageError(
      `--base: no tidb-server in ${base} or ${join(base, 'bin')}: build it there with make server`,
    );
  }
  return new UsageError(
    existsSync(base)
      ? `--base: ${base} is not executable: name a tidb-server, or run chmod +x on it`
      : `--base: no file or folder ${base}: name a tidb-server, its folder, or a version such as v8.5.3`,
  );
}
