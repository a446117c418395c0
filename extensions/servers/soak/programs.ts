import type { Settings } from '../../../runner/settings/settings.ts';
import { targetOf } from '../../../runner/settings/target.ts';
import { baseBinaries } from '../start/local/base-binaries.ts';
import { type Binaries, findBinaries } from '../start/local/binaries.ts';

/** The binaries of a local cluster and of its base, or the file that describes other servers. */
export function programsOf(pins: Settings): Record<string, string> {
  const { place } = targetOf(pins);
  if (place.kind === 'file') return { 'the servers file': place.path };
  if (place.kind !== 'local') return {};
  const { base, profile } = pins;
  const build = findBinaries(profile, false);
  return { ...named(build, ''), ...(base && named(baseBinaries(base, build), ' of the base')) };
}

function named({ tidb, storage }: Binaries, suffix: string): Record<string, string> {
  const all = Object.entries({ tidb, ...storage });
  return Object.fromEntries(all.map(([name, { path }]) => [`${name}-server${suffix}`, path]));
}
