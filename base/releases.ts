/**
 * What depends on the release of a real server. It is decided by the version that the server
 * reports, never by a flag or the name of a folder. The simulated versions are in
 * `cluster/shared/profiles.ts`.
 */

type ReleaseLine = readonly [major: number, minor: number];

/** The first release with each behaviour, system variable and configuration key, by its source. */
const SINCE = {
  'typed cancellation': [7, 6],
  'session trackers': [6, 4],
  'prefer-leader': [6, 6],
  savepoints: [6, 2],
  'paused jobs': [7, 5],
  'altered jobs': [8, 5],
  'global indexes': [8, 4],
  tidb_enable_prepared_plan_cache: [6, 1],
  tidb_constraint_check_in_place: [3, 0],
  tidb_enable_mutation_checker: [6, 0],
  tidb_rc_read_check_ts: [6, 0],
  tidb_rc_write_check_ts: [6, 3],
  tidb_enable_metadata_lock: [6, 3],
  tidb_ddl_enable_fast_reorg: [6, 3],
  tidb_pessimistic_txn_fair_locking: [7, 0],
  tidb_enable_non_prepared_plan_cache: [7, 0],
  tidb_enable_dist_task: [7, 1],
  tidb_txn_assertion_level: [6, 0],
  tidb_mem_oom_action: [6, 1],
  tidb_enable_tmp_storage_on_oom: [6, 3],
  tidb_server_memory_limit: [6, 4],
  tidb_hash_join_version: [8, 5],
  'temp-dir': [6, 3],
  'reserve-raft-space': [6, 5],
} as const satisfies Readonly<Record<string, ReleaseLine>>;

export type ReleaseFeature = keyof typeof SINCE;

export function dependsOnRelease(name: string): name is ReleaseFeature {
  return name in SINCE;
}

export function hasFeature(version: string | undefined, feature: ReleaseFeature): boolean {
  return atLeast(version, SINCE[feature]);
}

export function firstReleaseWith(feature: ReleaseFeature): string {
  return `v${SINCE[feature].join('.')}`;
}

/**
 * Whether a version such as `v6.5.0` is at least `major.minor`. One that names no release is taken
 * for master. The empty one is that of another database, which has none of TiDB's features.
 */
export function atLeast(version: string | undefined, [major, minor]: ReleaseLine): boolean {
  if (!namesRelease(version)) return version !== '';
  const [own, ownMinor] = releaseLineOf(version);
  return own > major || (own === major && ownMinor >= minor);
}

export function isSameReleaseLine(a: string, b: string): boolean {
  return releaseLineOf(a).join() === releaseLineOf(b).join();
}

export function releaseLineOf(version: string): ReleaseLine {
  const [major = 0, minor = 0] = (/\d+\.\d+/.exec(version)?.[0] ?? '').split('.').map(Number);
  return [major, minor];
}

/** The releases that have a defect. */
export interface AffectedReleases {
  /** The first that has its code; absent if no release is known to lack that. */
  readonly since?: string;
  /** The first with the fix in each release line, oldest first. All later lines have it too. */
  readonly fixedIn?: readonly string[];
}

/** A build without a version is taken for master, which has every fix. */
export function isAffected(version: string | undefined, releases: AffectedReleases): boolean {
  const { since, fixedIn } = releases;
  if (!namesRelease(version)) return fixedIn === undefined;
  return (since === undefined || isFrom(version, since)) && fixOf(version, releases) === undefined;
}

/** The release that brought the fix to a version; undefined unless it is known to have it. */
export function fixOf(
  version: string | undefined,
  { fixedIn = [] }: AffectedReleases,
): string | undefined {
  if (!namesRelease(version)) return undefined;
  const fix = fixedIn.find((each) => isSameReleaseLine(each, version)) ?? fixedIn.at(-1);
  return fix !== undefined && isFrom(version, fix) ? fix : undefined;
}

const PATCH = /\d+\.\d+\.(\d+)/;

/** `git describe` adds the number of commits since the tag, and the hash. */
const COMMITS_SINCE_TAG = /-(\d+)-g[\da-f]+/;

/** From its first tag to the end of its branch, v7.1 has about 1,100 commits, and v8.1 about 500. */
const MAX_COMMITS_OF_LINE = 2000;

/**
 * A build in a clone without tags reports the hash of its commit, and a plain `go build` of v8.5 or
 * master `v8.4.0-this-is-a-placeholder`. A fork does not receive later tags, so its master counts
 * on from an old one, as in `v8.2.0-alpha-4079-g9a5c8821c6`.
 */
function namesRelease(version: string | undefined): version is string {
  if (version === undefined || version.includes('placeholder')) return false;
  const commits = Number(COMMITS_SINCE_TAG.exec(version)?.[1] ?? 0);
  return /\d\.\d/.test(version) && commits <= MAX_COMMITS_OF_LINE;
}

function isFrom(version: string, first: string): boolean {
  if (!isSameReleaseLine(version, first)) return atLeast(version, releaseLineOf(first));
  return Number(PATCH.exec(version)?.[1] ?? 0) >= Number(PATCH.exec(first)?.[1]);
}

/** These send the bare `Out Of Memory Quota!` of TiDB issue 32624. So do v6.6 and v7.0. */
export const QUOTA_PANIC = { fixedIn: ['v6.5.4', 'v7.1.0'] } as const satisfies AffectedReleases;

/** Whether a client is told that its query has been cancelled, whatever the number of the error. */
export function cancelsWithoutPanic(version: string | undefined): boolean {
  return version !== '' && !isAffected(version, QUOTA_PANIC);
}

/** Before v6.4, `MEM` and `DISK` in PROCESSLIST are those of a session's latest statement. */
export function listsSessionTrackers(version: string | undefined): boolean {
  return hasFeature(version, 'session trackers');
}
