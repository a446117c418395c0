import { groupBy } from '../../base/group-by.ts';
import type { MemoryUsage } from '../../cluster/checks/memory/memory-record.ts';
import type {
  ActionEvent,
  PanicEvent,
  PickEvent,
  StatementEvent,
  UnattendedEvent,
} from '../../cluster/tidb/index.ts';

/**
 * The memory usage of a run's statements, as reported by the TiDB nodes. Times are virtual µs;
 * bytes are those counted by the memory trackers.
 */
export interface QuotaEvidence {
  /** Version of the TiDB nodes, e.g. `v8.5.0`. */
  readonly version: string;
  /** Whether the quota panic of TiDB issue 32624 is accepted: `--known-panic=expect`. */
  readonly expectsKnownPanic?: boolean | undefined;
  /** Number of statements that used memory and ended, with any outcome. */
  readonly measured: number;
  /** In order of time. */
  readonly actions: readonly ActionEvent[];
  readonly panics: readonly PanicEvent[];
  /**
   * Statements that exceeded their quota, triggered an action, were killed, or leaked something.
   */
  readonly statements: readonly StatementEvent[];
  readonly picks: readonly PickEvent[];
  readonly neglects: readonly UnattendedEvent[];
  /** Undefined in a batch: its results cover the whole run. */
  readonly audit: MemoryUsage['audit'] | undefined;
}

/** Identifies a statement: a connection runs one at a time. */
export type StatementName = Pick<StatementEvent, 'node' | 'connection' | 'beganUs'>;

/** A statement with its quota actions, in order. */
export interface Episode extends StatementEvent {
  readonly steps: readonly ActionEvent[];
  /** The first cancellation caused by the statement's own quota. */
  readonly cancel: ActionEvent | undefined;
}

/** The input of every check. */
export interface Episodes extends QuotaEvidence {
  readonly statements: readonly Episode[];
}

/**
 * Statements with their actions. Those that never ended, because their node was killed, are left
 * out: their outcome is unknown.
 */
export function episodesOf(evidence: QuotaEvidence): Episodes {
  const byStatement = groupBy(evidence.actions, nameOf);
  const statements = evidence.statements.map((statement) => {
    const steps: readonly ActionEvent[] = byStatement.get(nameOf(statement)) ?? [];
    const cancel = steps.find(({ action, forServer }) => action === 'cancel' && !forServer);
    return { ...statement, steps, cancel };
  });
  return { ...evidence, statements };
}

export function reachedQuota({ quota, maxConsumed }: StatementEvent): boolean {
  return quota > 0 && maxConsumed >= quota;
}

/** Whether a statement reached its quota, or triggered an action at its soft or server limit. */
export function reachedLimit(statement: Episode): boolean {
  const { steps, picked } = statement;
  return picked || reachedQuota(statement) || steps.some(({ action }) => action !== 'forced-spill');
}

/** `118 %`, rounded down. */
export function percentOf(bytes: number, quota: number): string {
  return `${Math.floor((bytes / quota) * 100)} %`;
}

export function nameOf({ node, connection, beganUs }: StatementName): string {
  return `${node}/${connection}/${beganUs}`;
}
