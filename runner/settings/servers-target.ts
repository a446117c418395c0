/**
 * What the settings of a run need to know about real servers, without any code that reaches them.
 * The extension `servers` opens them.
 */

import { hasFeature, isAffected } from '../../base/releases.ts';
import { SECOND_US } from '../../base/time-units.ts';
import { largeSearch } from '../../cases/memory/search-profile.ts';
import { BACKFILL_UNDER_FAULT, TWO_JOBS } from '../../cases/shared/schema-changes/index.ts';
import { TXN_STYLES } from '../../cases/shared/styles/index.ts';
import { CORRUPTING_UPSERT } from '../../checker/contract/tidb-defects.ts';
import { SCHEMA_CHANGES } from '../../nemesis/faults/fault-kinds.ts';
import { parseAddress, parseClusterAddress } from './address.ts';
import { styleProblem, TIDB_SWITCHES } from './dimensions.ts';
import { FINAL_WAITS_US } from './final-waits.ts';
import type { RunTarget, SeedLimits } from './target.ts';
import { DEFAULT_PROFILE } from './tidb-version.ts';

/** A stopped run has to heal its faults, and a usual seed ends before it can be cut short. */
const SEED_LIMITS: SeedLimits = { graceMs: 60_000, leastSeedMs: 600_000 };

/** Only a cluster that Wavetank has started is audited, which takes most of the checks' time. */
export const AUDITED_SEED_LIMITS: Required<SeedLimits> = {
  ...SEED_LIMITS,
  checksMs: FINAL_WAITS_US / 1000,
};

/** With a base, a seed may be compared for as long as it ran, and then be repeated six times. */
export const RUNS_WITH_BASE = 8;

/** What holds for all real servers, unless `serversNamed` replaces it for their kind. */
export const SERVERS: Omit<RunTarget, 'name' | 'place' | 'topology' | 'faults'> = {
  isSimulated: false,
  isDisposable: false,

  preset: 'hot',
  rowBytes: 150,
  smallestScale: Number.POSITIVE_INFINITY,
  versionOption: 'tidbVersion',
  versionOf: (given) => ({ profile: DEFAULT_PROFILE, ...(given && { tidbVersion: given }) }),
  stylesOf: (given) => given,

  schemaChanges: [...SCHEMA_CHANGES, TWO_JOBS, BACKFILL_UNDER_FAULT],
  context: {
    isVirtual: false,
    failbackUs: 5 * SECOND_US,
    maxScans: (clients) => Math.max(2, Math.floor(clients / 8)),
    searchProfile: largeSearch,
  },
  guarantees: {},
  avoidedDefects: {
    // An upsert from a query assigns the wrong columns during a schema change.
    'corrupting upsert': (version) => isAffected(version, CORRUPTING_UPSERT),
    // Without the metadata lock, a cached plan misses writes (TiDB issue 64351).
    'stale plan': (version) => isAffected(version, { since: 'v8.3.0', fixedIn: ['v9.0.0'] }),
    // The deferred uniqueness check is omitted for a key that is already locked.
    'missed duplicate': (version) => isAffected(version, { since: 'v6.3.0' }),
    // A transaction that begins during a backfill, and takes its metadata lock after it, reads the
    // incomplete index. Clients avoid that by using their table at once after BEGIN.
    'incomplete index': (version) => hasFeature(version, 'tidb_enable_metadata_lock'),
    // A descending scan beside a write buffer reverses its ranges while it sends them. Earlier
    // releases never read that buffer backwards (TiDB issue 45314).
    'reversed ranges': (version) => isAffected(version, { since: 'v7.3.0' }),
  },

  product: 'real servers',
  notChecked:
    'Server internals: real servers have no trace, and their Raft, PD and transaction invariants ' +
    'are not checked. Their memory trackers are checked only as far as SQL shows them.',

  soak: {
    // The workload alone takes all of the run time.
    timeoutFactor: 2,
    limits: SEED_LIMITS,
    styles: (version) => TXN_STYLES.filter((style) => !styleProblem(style, version)),
    switches: [],
  },
};

/** The cluster that Wavetank starts from the flags. */
export const LOCAL: RunTarget = {
  ...SERVERS,
  name: 'local',
  place: { kind: 'local' },
  topology: 'flags',
  faults: 'external',
  isDisposable: true,
  soak: {
    ...SERVERS.soak,
    limits: AUDITED_SEED_LIMITS,
    // Statements that are not prepared already run without that cache.
    switches: TIDB_SWITCHES.filter((name) => name !== 'tidb_enable_prepared_plan_cache'),
  },
};

export const FILE_PREFIX = 'processes:';

/** The servers that a value of `--target` names. Throws a `UsageError` for an invalid address. */
export function serversNamed(name: string): RunTarget {
  if (name === LOCAL.name) return LOCAL;
  if (name.startsWith(FILE_PREFIX)) {
    const place = { kind: 'file', path: name.slice(FILE_PREFIX.length) } as const;
    // The file may describe servers that Wavetank starts.
    const soak = { ...SERVERS.soak, limits: AUDITED_SEED_LIMITS };
    return { ...SERVERS, name, place, topology: 'file', faults: 'external', soak };
  }
  if (name.startsWith('kubernetes:')) {
    const place = { kind: 'kubernetes', cluster: parseClusterAddress(name) } as const;
    return { ...SERVERS, name, place, topology: 'api', faults: 'on request' };
  }
  const place = { kind: 'address', address: parseAddress(name) } as const;
  return { ...SERVERS, name, place, topology: 'none', faults: 'none' };
}
