import { smallSearch } from '../../cases/memory/search-profile.ts';
import type { TargetContext } from '../../cases/shared/target-context.ts';
import type { ErrorGuarantees } from '../../checker/causes/fault-periods.ts';
import type { Parameter } from '../../cluster/shared/datum.ts';

/** Virtual time is not scarce, so clients may gather on one node, or all wait in scans. */
export const SIMULATED_CONTEXT: TargetContext = {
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
  maxScans: (clients) => clients,
  searchProfile: smallSearch,
  parameterOf,
};

export const SIMULATED_GUARANTEES: ErrorGuarantees = {
  knowsCauses: true,
  quorumSuffices: true,
  sparesClientLinks: true,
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
