/**
 * The statements of a bug report, as data. The SQL script and the program print these steps, and
 * `extensions/servers/findings/script-runner.ts` executes them to measure the rate. A step that is
 * added here is therefore in all three.
 */
import { beginsWith, kindOf } from '../../base/sql-text/kind.ts';
import type { ContractFinding } from '../../checker/contract/finding.ts';
import type { Scenario } from '../../checker/contract/scenario.ts';
import { asReference, isAnalyze, quotaSteps } from '../../checker/contract/scenario-sql.ts';
import type { FindingKind } from '../../rules/identity.ts';

/** The parts of a finding from which its steps follow. */
export interface Repro extends Pick<ContractFinding, 'output'> {
  /** Absent: no steps that show a symptom. */
  readonly kind?: FindingKind;
  readonly scenario: Scenario;
}

export interface ReproStep {
  readonly sql: string;
  /**
   * `setup` creates and fills the tables. `reference` is the statement with ample memory, and
   * `pressure` the same under its limit; both use the scenario's protocol. `contents` reads a
   * checksum of the written rows.
   */
  readonly role: 'setup' | 'session' | 'reference' | 'pressure' | 'contents';
}

/** The default of `tidb_mem_quota_query`, which a script need not set. */
export const DEFAULT_QUOTA_BYTES = 2 ** 30;

/** A longer result hides the defect. */
export const FEW_ROWS = 10;

/** Only the next statement shows that these have cost the connection or the transaction. */
const SHOWN_BY_NEXT: readonly Repro['kind'][] = ['dead server', 'session panic', 'wrong error'];

/** All steps, for one new session on an empty database. */
export function stepsOf(repro: Repro): ReproStep[] {
  const { setup, settings, past, server } = repro.scenario;
  const globals = server?.globals ?? [];
  return [
    ...inSession(globals.map((assignment) => `SET GLOBAL ${assignment}`)),
    ...setup.map((sql): ReproStep => ({ sql, role: 'setup' })),
    ...inSession([...settings, ...past]),
    ...referenceSteps(repro),
    ...pressureSteps(repro),
    ...inSession(past.length > 0 ? ['ROLLBACK'] : []),
    ...inSession(globals.map((one) => `SET GLOBAL ${one.replace(/=.*/, '= DEFAULT')}`)),
  ];
}

/** The script of a wrong result first runs the reference query, which shows the right result. */
function referenceSteps(repro: Repro): ReproStep[] {
  const { kind, scenario } = repro;
  if (kind !== 'wrong result') return [];
  return [
    ...contentsSteps(repro),
    { sql: statementOf({ ...repro, scenario: asReference(scenario) }), role: 'reference' },
    ...rowCountSteps(repro, 'expected_rows'),
    ...contentsSteps(repro),
    ...inSession(scenario.past.length > 0 ? ['ROLLBACK', ...scenario.past] : []),
  ];
}

function pressureSteps(repro: Repro): ReproStep[] {
  const { quotaBytes, event, eventAt, executions = 1 } = repro.scenario;
  const statement = statementOf(repro);
  const { before, sql, after } =
    quotaBytes === DEFAULT_QUOTA_BYTES
      ? { before: [], sql: statement, after: [] }
      : quotaSteps({ ...repro.scenario, sql: statement });
  const timeLimit = (value: unknown): string[] =>
    event === 'time limit' ? [`SET max_execution_time = ${value}`] : [];
  const queries = [
    ...contentsSteps(repro),
    ...inSession(SHOWN_BY_NEXT.includes(repro.kind) ? ['SELECT @@tidb_current_ts'] : []),
  ];
  // The quota of ANALYZE would outlive the session.
  const isLifted = queries.length > 0 || isAnalyze(sql);
  return [
    ...inSession([...timeLimit(eventAt), ...before]),
    ...Array.from({ length: executions }, (): ReproStep => ({ sql, role: 'pressure' })),
    ...rowCountSteps(repro, 'observed_rows'),
    ...inSession(isLifted ? [...timeLimit('DEFAULT'), ...after] : []),
    ...queries,
  ];
}

/** The statement, or the query for the number of its rows and their checksum. */
export function statementOf({ scenario: { sql }, output }: Repro): string {
  if (output?.checksumOf === undefined) return sql;
  const columns = output.checksumOf.map((name) => `\`${name.replaceAll('`', '``')}\``);
  const checksum = `SUM(CRC32(CONCAT_WS(',', ${columns.join(', ')})))`;
  return `SELECT COUNT(*) AS row_count, ${checksum} AS checksum FROM (${endLineComment(sql)}) q`;
}

function contentsSteps({ kind, scenario: { contents } }: Repro): ReproStep[] {
  const isShown = kind === 'wrong result' && contents !== undefined;
  return isShown ? [{ sql: contents, role: 'contents' }] : [];
}

/** For a write, and for a result that may be too long to count by eye. */
function rowCountSteps({ kind, scenario, output }: Repro, name: string): ReproStep[] {
  if (kind !== 'wrong result') return [];
  if (isWrite(scenario)) return inSession([`SELECT ROW_COUNT() AS ${name}`]);
  return inSession(output === undefined ? [`SELECT FOUND_ROWS() AS ${name}`] : []);
}

/** Whether the statement responds with a count of affected rows. */
export function isWrite({ sql }: Scenario): boolean {
  return kindOf(sql) === 'write' && !beginsWith(sql, 'explain', 'desc');
}

function inSession(statements: readonly string[]): ReproStep[] {
  return statements.map((sql) => ({ sql, role: 'session' }));
}

/** Whether the statement of the script returns more rows than a reader wants to see. */
export function printsManyRows({ output }: Pick<Repro, 'output'>): boolean {
  return output !== undefined && output.checksumOf === undefined && output.rows > FEW_ROWS;
}

/**
 * Appends a newline if a user's statement ends in a line comment. Otherwise the SQL that is
 * appended to the statement, such as a semicolon, would become part of that comment.
 */
export function endLineComment(sql: string): string {
  return /(?:--|#)[^\n]*$/.test(sql) ? `${sql}\n` : sql;
}
