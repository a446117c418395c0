import type { ExecutionRecord } from '../../checker/contract/execution.ts';
import type { ContractViolation } from '../../checker/contract/finding.ts';
import type { Parameter } from '../../cluster/shared/datum.ts';
import type { ScriptSet } from '../memory/scripts/script-set.ts';
import type { SearchKind, SearchProfile } from '../memory/search-profile.ts';

/** The part of a case's context that its target decides. */
export interface TargetContext {
  /** Whether time is simulated rather than wall-clock time. */
  readonly isVirtual: boolean;
  /** Absent on real servers. */
  readonly simulatedSql?: SqlSupport | undefined;
  readonly missingSql?: readonly SqlFeature[] | undefined;
  readonly avoidedDefects?: readonly AvoidedDefect[];
  /** The defects that the server's version is known to lack. A case need not keep clear of them. */
  readonly absentDefects?: readonly AvoidedDefect[];
  /** How long after a failover a client returns to its first node; absent: never. */
  readonly failbackUs?: number;
  /** How many of so many clients may scan their table at the same time. */
  maxScans(clients: number): number;
  searchProfile(kind: SearchKind): SearchProfile;
  /** Those that a memory search runs first. */
  readonly scripts?: ScriptSet | undefined;
  /** Is told each execution of a memory search with its scenario, which the history omits. */
  readonly onSearched?: (record: ExecutionRecord, violations: readonly ContractViolation[]) => void;
  /** Converts a value that a user's case binds. Absent if a driver does that. */
  readonly parameterOf?: (value: unknown) => Parameter;
  /** The quota of the ledger's next verification, where the runner scales it. */
  readonly verificationQuotaBytes?: (() => number | undefined) | undefined;
}

/** A known defect of TiDB that is avoided, because its effects look like those of any other. */
export type AvoidedDefect =
  | 'corrupting upsert'
  | 'stale plan'
  | 'missed duplicate'
  | 'incomplete index'
  | 'reversed ranges';

/** The SQL that only some simulated versions have. All support the rest of what cases generate. */
export interface SqlSupport {
  readonly savepoints: boolean;
}

/** What the built-in cases use unless their target lacks it. */
type SqlFeature =
  | 'DDL jobs'
  | 'global indexes'
  | 'read hints'
  | 'lookups by pairs'
  | 'reads after pessimistic writes';

export function supports(target: Pick<TargetContext, 'missingSql'>, feature: SqlFeature): boolean {
  return !target.missingSql?.includes(feature);
}

export function mayHave(
  target: Pick<TargetContext, 'absentDefects'>,
  defect: AvoidedDefect,
): boolean {
  return !target.absentDefects?.includes(defect);
}
