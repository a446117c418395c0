/** What a finding needs, read from its steps. The fewer these are, the more exact it is. */

import { formatSize } from '../../base/size.ts';
import { beginsWith, firstWordOf, verbOf } from '../../base/sql-text/kind.ts';
import { keywordsOf } from '../../base/sql-text/tokens.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import type {
  Protocol,
  QuotaSource,
  Scenario,
  SecondEvent,
} from '../../checker/contract/scenario.ts';
import { signatureOfScript } from '../../checker/contract/triggers.ts';
import { DEFAULT_QUOTA_BYTES } from './repro-steps.ts';

/** The aggregate functions that keep more than one value. */
const FUNCTIONS = /\b(?:STD\w*|VAR_\w+|VARIANCE|APPROX_\w+|GROUP_CONCAT|JSON_\w+AGG)(?=\()/g;

/** The clauses that bring an operator with memory of its own. */
const CLAUSES: readonly (readonly [name: string, pattern: RegExp])[] = [
  ['a recursive CTE', /\bWITH\s+RECURSIVE\b/],
  ['a CTE', /\bWITH\s+\w+\s+AS\b/],
  ['a window function', /\bOVER\b/],
  ['a join', /\bJOIN\b/],
  ['a subquery', /\b(?:EXISTS|IN)\s*\(\s*SELECT\b/],
  ['UNION', /\bUNION\b/],
  ['EXCEPT', /\bEXCEPT\b/],
  ['INTERSECT', /\bINTERSECT\b/],
  ['DISTINCT', /\bDISTINCT\b/],
  ['GROUP BY', /\bGROUP\s+BY\b/],
  ['ROLLUP', /\bROLLUP\b/],
  ['ORDER BY', /\bORDER\s+BY\b/],
  ['LIMIT', /\bLIMIT\b/],
  ['FOR UPDATE', /\bFOR\s+UPDATE\b/],
];

const MAX_FEATURES = 4;

const PROTOCOLS: Readonly<Partial<Record<Protocol, string>>> = {
  prepared: 'prepared with COM_STMT_PREPARE',
  cursor: 'read through a cursor',
  'reopened cursor': 'executed again while its cursor is open',
};

const QUOTA_SOURCES: Readonly<Record<QuotaSource, string>> = {
  'global variable': 'limited by the global variable',
  MEMORY_QUOTA: 'limited by MEMORY_QUOTA',
  SET_VAR: 'limited by SET_VAR',
  binding: 'limited by a binding',
};

const EVENTS: Readonly<Partial<Record<SecondEvent, string>>> = {
  KILL: 'stopped by KILL QUERY',
  'time limit': 'stopped by max_execution_time',
  disconnect: 'abandoned by its client',
  'slow reader': 'read slowly',
  'server limit': 'at tidb_server_memory_limit',
  'forced spill': 'forced to spill',
  'forced cancellation': 'cancelled at an allocation',
};

/** A longer title is cut off in a list of issues. */
export const TITLE_CHARACTERS = 100;

/** The signature, with as much of its statement as fits. */
export function titleOf(finding: ContractFinding): string {
  const { sql, rule, parts } = finding;
  // These have the kind `session panic`, because they cost the session too, but nothing panicked.
  const isOfSession = rule === 'quota.clean-cancel' && parts.kind === 'session panic';
  const name = isOfSession ? `unusable session: ${parts.symptom}` : signatureOfScript(finding);
  const statement = describeStatement(sql);
  const endings = sql === '' ? [] : [statement, statement.split(' ')[0]];
  const titles = endings.map((ending) => `${name}, on ${ending}`);
  return titles.find(({ length }) => length <= TITLE_CHARACTERS) ?? name;
}

/** The signature, and all that triggers it. */
export function signatureWithTrigger(finding: ContractFinding): string {
  const trigger = triggerOf(finding);
  const signature = signatureOfScript(finding);
  return trigger === undefined ? signature : `${signature}, on ${trigger}`;
}

/** `SELECT with a join, read through a cursor, under a quota of 1.0 MiB`; undefined if unknown. */
export function triggerOf({ sql, quotaBytes, scenario }: ContractFinding): string | undefined {
  if (sql === '') return undefined;
  const isLimited = quotaBytes > 0 && quotaBytes < DEFAULT_QUOTA_BYTES;
  const parts = [
    describeStatement(sql),
    ...(scenario === undefined ? [] : circumstancesOf(scenario)),
    isLimited && `under a quota of ${formatSize(quotaBytes)}`,
  ];
  return parts.filter(Boolean).join(', ');
}

function describeStatement(sql: string): string {
  const code = keywordsOf(sql);
  const verb = (beginsWith(sql, 'with') ? verbOf(sql) : firstWordOf(sql)).toUpperCase() || 'SELECT';
  const clauses = CLAUSES.filter(([, pattern]) => pattern.test(code)).map(([name]) => name);
  const features = [...new Set(code.match(FUNCTIONS)), ...clauses].slice(0, MAX_FEATURES);
  const last = features.pop();
  if (last === undefined) return verb;
  return `${verb} with ${features.length > 0 ? `${features.join(', ')} and ` : ''}${last}`;
}

function circumstancesOf(scenario: Scenario): (string | false | undefined)[] {
  const { past, protocol = 'text', event, server, quotaSource, executions } = scenario;
  return [
    past.length > 0 && 'in a transaction',
    PROTOCOLS[protocol],
    event && EVENTS[event],
    executions !== undefined && `executed ${executions} times`,
    quotaSource && QUOTA_SOURCES[quotaSource],
    server?.tmpStorageQuotaBytes !== undefined && 'with a small temporary storage',
    ...(server?.globals ?? []).map((assignment) => `with ${assignment}`),
  ];
}
