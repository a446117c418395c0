/** The SQL that a scenario stands for. Executions and bug reports both take it from here. */
import { headOf } from '../../base/sql-text/kind.ts';
import { depthsOf, keywordAt, tokensOf } from '../../base/sql-text/tokens.ts';
import type { ContractFinding } from './finding.ts';
import type { Protocol, Scenario } from './scenario.ts';

const MIB = 2 ** 20;
const QUERY_QUOTA = 'tidb_mem_quota_query';

/** ANALYZE has no session quota. Source: `ResetContextOfStmt` in TiDB's `executor/select.go`. */
export const ANALYZE_QUOTA = 'tidb_mem_quota_analyze';

type Limited = Pick<Scenario, 'sql' | 'quotaBytes' | 'quotaSource'>;

/** A statement, and the SET statements around it that give it its quota and take it back. */
export interface QuotaSteps {
  readonly before: readonly string[];
  readonly sql: string;
  readonly after: readonly string[];
}

/** Whether the SQL of a finding repeats it on an empty database. */
export function isRepeatable(
  finding: ContractFinding,
): finding is ContractFinding & { readonly scenario: Scenario } {
  return finding.scenario !== undefined && finding.scenario.lacksRows !== true;
}

export function usesCursor(protocol: Protocol | undefined): boolean {
  return protocol === 'cursor' || protocol === 'reopened cursor';
}

/** Whether a SQL client can repeat the scenario alone. */
export function isPlainSql({ event, protocol }: Scenario): boolean {
  const isSetting = event === undefined || event === 'full storage' || event === 'time limit';
  return isSetting && !usesCursor(protocol);
}

export function isAnalyze(sql: string): boolean {
  return /^ANALYZE\b/i.test(sql);
}

/** Whether its quota is a setting of the whole server. */
export function hasGlobalQuota({ sql, quotaSource }: Limited): boolean {
  return quotaSource === 'global variable' || isAnalyze(sql);
}

/**
 * The quota that applies. MEMORY_QUOTA takes only whole MiB, and a smaller global quota would also
 * cancel the server's own statements.
 */
export function appliedQuotaBytes({ quotaBytes, quotaSource }: Limited): number {
  const isCoarse = quotaSource === 'MEMORY_QUOTA' || quotaSource === 'global variable';
  return isCoarse ? Math.ceil(quotaBytes / MIB) * MIB : quotaBytes;
}

export function quotaSteps(scenario: Limited): QuotaSteps {
  const { sql, quotaSource } = scenario;
  const bytes = appliedQuotaBytes(scenario);
  const hinted = (hint: string): QuotaSteps => ({
    before: [],
    sql: withHint(sql, hint),
    after: [],
  });
  const after = [`SET ${QUERY_QUOTA} = DEFAULT`];
  const setVar = `SET_VAR(${QUERY_QUOTA} = ${bytes})`;
  if (isAnalyze(sql)) {
    const set = `SET GLOBAL ${ANALYZE_QUOTA} =`;
    return { before: [`${set} ${bytes}`], sql, after: [`${set} DEFAULT`] };
  }
  switch (quotaSource) {
    case 'MEMORY_QUOTA':
      return hinted(`MEMORY_QUOTA(${bytes / MIB} MB)`);
    case 'SET_VAR':
      return hinted(setVar);
    case 'binding': {
      const create = `CREATE SESSION BINDING FOR ${sql} USING ${withHint(sql, setVar)}`;
      return { before: [create], sql, after: [`DROP SESSION BINDING FOR ${sql}`] };
    }
    case 'global variable': {
      // DEFAULT gives a session the global value, as a new connection would get it.
      const set = `SET GLOBAL ${QUERY_QUOTA} = ${bytes}, SESSION ${QUERY_QUOTA} = DEFAULT`;
      return { before: [`${set}, GLOBAL ${QUERY_QUOTA} = DEFAULT`], sql, after };
    }
    default:
      return { before: [`SET ${QUERY_QUOTA} = ${bytes}`], sql, after };
  }
}

const HINTED = ['select', 'insert', 'update', 'delete'];

/**
 * TiDB takes a hint for the whole statement only from its outermost query block, and only from the
 * first comment there. REPLACE takes it from its SELECT.
 */
function withHint(sql: string, hint: string): string {
  const tokens = tokensOf(sql);
  const at = depthsOf(tokens).findIndex(
    (depth, i) => depth === 0 && HINTED.includes(keywordAt(tokens, i)),
  );
  const [verb, next] = [tokens[at], tokens[at + 1]];
  if (verb === undefined) throw new RangeError(`this statement takes no hint: ${sql}`);
  const hasHint = next?.kind === 'hint';
  const end = hasHint ? next.start + '/*+'.length : verb.end;
  return sql.slice(0, end) + (hasHint ? ` ${hint}` : ` /*+ ${hint} */`) + sql.slice(end);
}

/** Whether a statement has a place for a hint that sets its quota. */
export function takesHint(sql: string): boolean {
  const [first] = tokensOf(sql, 1);
  if (first?.text === 'replace') return keywordAt(headOf(sql, 4), 3) === 'select';
  return ['with', ...HINTED].includes(first?.text ?? '');
}

/** A comment, so that the statement stays valid as text, and for EXPLAIN. */
const MARK = '/*?*/';
const PARAMETER = /\/\*\?\*\/\s*((\d+)|REPEAT\('(\w+)',\s*(\d+)\))/g;

/**
 * Marks a value that a prepared statement or a cursor sends as a parameter.
 *
 * @param value an integer, or `REPEAT('text', count)`
 */
export function asParameter(value: string): string {
  return `${MARK} ${value}`;
}

export interface StatementParameter {
  /** Its value as SQL. */
  readonly sql: string;
  readonly value: number | { readonly text: string; readonly count: number };
}

/** The text that a client prepares, with a placeholder for each of its parameters. */
export function preparedForm(sql: string): { text: string; parameters: StatementParameter[] } {
  const parameters = [...sql.matchAll(PARAMETER)].map(
    ([, literal = '', integer, text = '', count]): StatementParameter => ({
      sql: literal,
      value: integer === undefined ? { text, count: Number(count) } : Number(integer),
    }),
  );
  return { text: sql.replaceAll(PARAMETER, '?'), parameters };
}

/** The statement with its parameters as plain values. */
export function withoutParameters(sql: string): string {
  return sql.replaceAll(PARAMETER, '$1');
}

/** The scenario with the statement that gives its expected result. */
export function asReference({ referenceSql, ...scenario }: Scenario): Scenario {
  return { ...scenario, sql: referenceSql ?? scenario.sql };
}
