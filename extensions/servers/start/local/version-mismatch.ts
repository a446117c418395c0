import { atLeast, isSameReleaseLine, releaseLineOf } from '../../../../base/releases.ts';
import type { Binaries } from './binaries.ts';

const RELEASE = /^v\d+\.\d+\.\d+$/;

/**
 * The three versions and what to install, unless they are of one release line. Many such
 * combinations work, so this explains a failed start instead of preventing the attempt. TiDB's
 * master, for one, looks regions up with `QueryRegion`, which PD v8.5 lacks.
 */
export function versionMismatch({ tidb, storage }: Binaries): string | undefined {
  if (storage === undefined) return undefined;
  const { pd, tikv } = storage;
  const { version: own = '' } = tidb;
  if ([pd, tikv].every(({ version = '' }) => isSameReleaseLine(version, own))) return undefined;
  const [ofTidb, ofTikv, ofPd] = [tidb, tikv, pd].map(
    ({ version }) => version ?? 'without a version',
  );
  const wanted = tiupVersionFor(own, pd.version ?? '');
  return (
    `TiDB ${ofTidb}, TiKV ${ofTikv} and PD ${ofPd} are not of one release line, and may not work together\n` +
    `install those of this TiDB, and remove others from the PATH: tiup install pd:${wanted} tikv:${wanted}`
  );
}

/** A build between releases is of master if it is ahead of PD. TiUP resolves `v7.5.x` itself. */
function tiupVersionFor(tidb: string, pd: string): string {
  if (RELEASE.test(tidb)) return tidb;
  const line = releaseLineOf(tidb);
  const isOfMaster = tidb === '' || (/alpha|beta|nightly/.test(tidb) && !atLeast(pd, line));
  return isOfMaster ? 'nightly' : `v${line.join('.')}.x`;
}
