/**
 * The mechanisms of TiDB's memory control, each with the rules that decide whether it held. Each is
 * also a situation (`rules/situations.ts`), which `require` can name and which says how to provoke it.
 */
import type { RuleId } from '../../rules/catalogue/index.ts';
import type { SituationName } from '../../rules/situations.ts';
import type { PressureAction } from './pressure-record.ts';

export interface MemoryMechanism {
  /** A rule stands for its sub-rules, too. */
  readonly rules: readonly RuleId[];
  /** Whether an action of a statement is its work. Absent for a mechanism of a whole node. */
  readonly matches?: (action: PressureAction) => boolean;
  /** Of a spill: whose it is. */
  readonly operator?: string;
  /** TiDB has it from v6.4. */
  readonly needsServerLimit?: true;
  /** What the log and the tables of a real TiDB cannot show. */
  readonly unseenOnServers?: string;
}

const PANICS: readonly RuleId[] = ['quota.no-panic', 'quota.clean-cancel'];

function spillOf(name: string): MemoryMechanism {
  return {
    operator: name,
    rules: [
      'quota.same-answer',
      'ledger.same-answer',
      'quota.audit.spill',
      'quota.audit.chain',
      'quota.no-leak',
      'memory.baseline',
    ],
    matches: ({ operator, reason }) => operator === name && reason !== 'forced',
    unseenOnServers: 'whether a spill came as early as it could',
  };
}

export const MEMORY_MECHANISMS = {
  cancel: {
    rules: [
      ...PANICS,
      'quota.no-needless-cancel',
      'quota.order.no-action',
      'quota.order.after-cancel',
      'quota.order.cancel-last',
      'quota.overshoot',
      'quota.enforced',
      'quota.ends',
    ],
    matches: ({ action, reason }) => action === 'cancel' && reason !== 'server limit',
    unseenOnServers: 'whether a spill could have avoided it',
  },
  log: {
    rules: ['quota.order.log'],
    matches: ({ action, reason }) => action === 'log' && reason !== 'server limit',
    unseenOnServers: 'a breach that was not logged',
  },
  'rate-limit': {
    rules: ['quota.order.rate-limit', 'quota.order.no-action'],
    matches: ({ action }) => action === 'rate limit',
    unseenOnServers: 'whether the reader slowed down',
  },
  'sort-spill': spillOf('Sort'),
  'merge-join-spill': spillOf('MergeJoin'),
  'hash-join-spill': spillOf('HashJoin'),
  'hash-agg-spill': spillOf('HashAgg'),
  'tmp-storage-limit': {
    rules: ['quota.tmp-storage', ...PANICS],
    matches: ({ action }) => action === 'full storage',
    unseenOnServers: 'writes after the limit was reached',
  },
  'server-limit': {
    rules: ['quota.server-limit.reaction', 'quota.server-limit.kill', 'quota.no-panic'],
    needsServerLimit: true,
    unseenOnServers: 'a kill that came late, or never',
  },
  'victim-choice': {
    rules: ['quota.server-limit.victim'],
    needsServerLimit: true,
    unseenOnServers: 'whether the victim was the largest session',
  },
  'gc-trigger': {
    rules: ['quota.gc-trigger'],
    needsServerLimit: true,
    unseenOnServers: 'the heap at which it fires',
  },
  'memory-alarm': {
    rules: ['quota.alarm'],
    unseenOnServers: 'an alarm that was due but not raised; before v6.4, its records',
  },
  'memory-usage': {
    rules: ['quota.memory-usage'],
    needsServerLimit: true,
  },
  'ops-history': {
    rules: ['quota.ops-history'],
    needsServerLimit: true,
  },
} as const satisfies Partial<Record<SituationName, MemoryMechanism>>;

export type MechanismName = keyof typeof MEMORY_MECHANISMS;

export const MECHANISM_NAMES = Object.keys(MEMORY_MECHANISMS) as readonly MechanismName[];

/** What a run knows of the mechanisms, besides the records of its statements. */
export interface MechanismEvidence {
  readonly version: string;
  /** When the mechanisms of whole nodes have acted, in µs. */
  readonly acts: Readonly<Partial<Record<MechanismName, readonly number[]>>>;
  /** Whether the run tests memory control, so that a mechanism which never acted is a gap. */
  readonly isWanted: boolean;
  /** Those that the run could not have seen, because it could not read a log. */
  readonly hidden?: readonly MechanismName[];
}
