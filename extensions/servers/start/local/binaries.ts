/** Finds the servers' binaries. Wavetank downloads nothing. */
import { homedir } from 'node:os';
import { basename, join } from 'node:path';
import { isSameReleaseLine } from '../../../../base/releases.ts';
import { UsageError } from '../../../../base/usage-error.ts';
import type { NodeKind } from '../../../../cluster/shared/node-kind.ts';
import { findProgram } from '../../../../runner/settings/find-program.ts';
import { foldersIn } from '../../../../runner/store/run-folder.ts';
import { reportedVersion } from './reported-version.ts';

const COMPONENTS: readonly NodeKind[] = ['pd', 'tikv', 'tidb'];

export interface ServerBinary {
  readonly path: string;
  /** As the binary reports it. */
  readonly version?: string | undefined;
}

/** Without `storage`, TiDB runs on unistore. */
export interface Binaries {
  readonly tidb: ServerBinary;
  readonly storage?: { readonly pd: ServerBinary; readonly tikv: ServerBinary };
}

/**
 * Each binary from the PATH, or else from TiUP: from the release line of the TiDB on the PATH if
 * that is installed. Throws a `UsageError` that names the missing ones.
 *
 * @param version takes all three from TiUP, because one on the PATH would override it
 * @param prefersStorage whether the advice for a missing TiDB installs PD and TiKV too
 */
export function findBinaries(
  version: string | undefined,
  needsStorage: boolean,
  prefersStorage = false,
): Binaries {
  const onPath = (component: NodeKind): string | undefined =>
    version === undefined ? findProgram(`${component}-server`) : undefined;
  const fromTiup = COMPONENTS.filter((component) => onPath(component) === undefined);
  const versions = fromTiup.map((component) => installedVersions(component, version));
  const complete = versions[0]?.filter((each) => versions.every((list) => list.includes(each)));
  const own = binaryAt(onPath('tidb'));
  const common = complete?.find((each) => own && suits(each, own)) ?? complete?.[0];
  const paths = COMPONENTS.map((component) => {
    const chosen = common ?? versions[fromTiup.indexOf(component)]?.[0];
    return onPath(component) ?? (chosen && inTiup(component, chosen));
  });
  const [pd, tikv, tidb] = paths.map(binaryAt);
  if (tidb && pd && tikv) return { tidb, storage: { pd, tikv } };
  if (tidb && !needsStorage) return { tidb };
  const absent = COMPONENTS.filter((_, i) => !paths[i]);
  throw missing(needsStorage || prefersStorage ? absent : ['tidb'], version);
}

/** A build without a version is taken for master. */
function suits(installed: string, { version }: ServerBinary): boolean {
  return version === undefined
    ? installed.includes('nightly')
    : isSameReleaseLine(installed, version);
}

export function binaryAt(path: string | undefined): ServerBinary | undefined {
  return path === undefined ? undefined : { path, version: reportedVersion(path) };
}

function missing(components: readonly NodeKind[], version: string | undefined): UsageError {
  const programs = components.map((component) => `${component}-server`).join(', ');
  const where = version === undefined ? 'on the PATH or in' : `of ${version} in`;
  const specs = components.map((component) => (version ? `${component}:${version}` : component));
  const alone = components.includes('tidb')
    ? ''
    : '\nthe cases ledger and memory also run on tidb-server alone';
  return new UsageError(
    `--target=local: no ${programs} ${where} ${componentsFolder()}\ninstall with: tiup install ${specs.join(' ')}${alone}`,
  );
}

export function componentsFolder(): string {
  const { TIUP_HOME } = process.env;
  return join(TIUP_HOME || join(homedir(), '.tiup'), 'components');
}

/** The binary of a version that TiUP has installed. */
export function installedIn(component: NodeKind, version: string): string | undefined {
  const [folder] = installedVersions(component, version);
  return folder && inTiup(component, folder);
}

function inTiup(component: NodeKind, version: string): string | undefined {
  return findProgram(join(componentsFolder(), component, version, `${component}-server`));
}

/** Newest first, and releases before pre-releases. A nightly's folder has its full version. */
function installedVersions(component: NodeKind, wanted: string | undefined): string[] {
  const isWanted = (version: string): boolean =>
    wanted === 'nightly' ? version.includes(wanted) : version === (wanted ?? version);
  return foldersIn(join(componentsFolder(), component))
    .map((folder) => basename(folder))
    .filter((version) => isWanted(version) && inTiup(component, version) !== undefined)
    .sort(
      (a, b) =>
        Number(a.includes('-')) - Number(b.includes('-')) ||
        b.localeCompare(a, 'en', { numeric: true }),
    );
}
