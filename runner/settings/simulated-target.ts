/**
 * What the settings of a run need to know about the simulated cluster, without loading it.
 * `runner/simulation/assemble.ts` builds the cluster.
 */

import { smallSearch } from '../../cases/memory/search-profile.ts';
import { TXN_STYLES } from '../../cases/shared/styles/index.ts';
import type { Parameter } from '../../cluster/shared/datum.ts';
import { SIMULATED_CHANGES } from '../../nemesis/faults/fault-kinds.ts';
import { SIMULATED_TIDB } from '../../reports/wording/target-wording.ts';
import { simulatedStyles } from './dimensions.ts';
import type { RunTarget } from './target.ts';
import { DEFAULT_PROFILE, simulatedProfile } from './tidb-version.ts';

export const SIMULATION: RunTarget = {
  name: 'sim',
  place: { kind: 'simulation' },
  isSimulated: true,
  topology: 'flags',
  faults: 'internal',
  isDisposable: true,

  preset: 'oom',
  rowBytes: 400,
  // At this scale the default quota is 64 KiB. Under half of that, every transfer is cancelled.
  smallestScale: 16_384,
  versionOption: 'profile',
  versionOf: (given) => ({ profile: simulatedProfile(given) }),
  stylesOf: simulatedStyles,

  schemaChanges: SIMULATED_CHANGES,
  context: {
    isVirtual: true,
    missingSql: [
      // A node executes a schema change itself, and all nodes see it at once.
      'DDL jobs',
      'global indexes',
      'read hints',
      // The planner would scan the table for a list of pairs.
      'lookups by pairs',
      // The index entries of a snapshot cannot be merged with a write to a newer row.
      'reads after pessimistic writes',
    ],
    // Virtual time is not scarce, so clients may gather on one node, or all wait in scans.
    maxScans: (clients) => clients,
    searchProfile: smallSearch,
    parameterOf,
  },
  guarantees: { knowsCauses: true, quorumSuffices: true, sparesClientLinks: true },
  avoidedDefects: {},

  product: SIMULATED_TIDB,
  notChecked: 'The text of the logs: a simulated server reports each panic to the checks directly.',

  soak: {
    timeoutFactor: 1,
    // Every read of a store is audited, so further ones would only cost time.
    styles: (version = DEFAULT_PROFILE) =>
      simulatedStyles(TXN_STYLES, version).filter((style) => style !== 'further-reads'),
    switches: [],
  },
};

/** Converts the values that plain JavaScript passes, as a driver would. */
function parameterOf(value: unknown): Parameter {
  if (value === undefined || value === null) return null;
  if (typeof value === 'string' || typeof value === 'bigint') return value;
  if (typeof value === 'boolean' || Number.isSafeInteger(value)) return Number(value);
  if (Number.isFinite(value)) return { kind: 'real', value: Number(value) };
  if (typeof value === 'object' && ('kind' in value || 'hex' in value)) return value as Parameter;
  throw new Error(
    `cannot bind ${String(value)} to a "?": pass a string, a finite number, a bigint or null`,
  );
}
