/** What to change after a breach, and the one command that helps next. */

import { formatCommand } from '../../base/format-command.ts';
import { atLeast } from '../../base/releases.ts';
import { firstWordOf, kindOf } from '../../base/sql-text/kind.ts';
import { codeTokensOf, mentions } from '../../base/sql-text/tokens.ts';
import { KNOWN_ISSUE } from '../../reports/wording/panics.ts';
import { bytes } from '../../reports/wording/wording.ts';
import type { LoggedBreach } from './breach.ts';
import type { Incident } from './incident.ts';
import type { ServerFacts } from './known-bug.ts';
import type { ReachedLimit } from './limit-error.ts';
import type { Operator } from './operators.ts';
import { SMALLER_BATCHES, statementAdvice } from './statement-advice.ts';

/** What other parts of the logs say about a breach. */
export interface BreachFacts extends ServerFacts {
  /** From the slow-query log, the largest first. */
  readonly operators: readonly Operator[];
  readonly otherErrors: readonly string[];
}

const LOWER_SAMPLE_RATE = 'a lower sample rate (ANALYZE … WITH 0.1 SAMPLERATE)';

const REMEDIES: Readonly<Partial<Record<ReachedLimit, string>>> = {
  analyze: `${LOWER_SAMPLE_RATE}, or a higher quota`,
  disk: 'a higher tmp-storage-quota, or a higher tidb_mem_quota_query so that it spills less',
  spill: 'check that tmp-storage-path exists, is writable and has free space',
  transaction:
    'smaller transactions, or a higher performance.txn-total-size-limit in the configuration',
  entry: 'smaller rows, or a higher performance.txn-entry-size-limit in the configuration',
  tiflash: "TiFlash's max_memory_usage settings; tidb_mem_quota_query does not raise that limit",
};

/** For a statement that has reached its limit without a hang or a runtime error. */
export function limitAdvice(
  breach: LoggedBreach,
  ending: Incident['ending'],
  facts: BreachFacts,
): string[] {
  const { sql, peak, error, limit, isInTransaction } = breach;
  const ofStatement = statementAdvice({ ...facts, sql, isInTransaction });
  if (limit === 'server') return ending === 'killed' ? serverAdvice(breach, ofStatement) : [];
  const remedy = REMEDIES[limit];
  if (remedy !== undefined) return limit === 'transaction' ? [...ofStatement, remedy] : [remedy];
  if (ending === 'crashed' || limit !== 'quota' || error === undefined) return [];
  const lowerBound = `: the ${bytes(peak)} that it held when it was stopped is only a lower bound`;
  return [
    ...ofStatement,
    sql === '' && `${/BatchUpdate/.test(error.text) ? '' : 'if it writes, '}${SMALLER_BATCHES}`,
    firstWordOf(sql) === 'analyze' && LOWER_SAMPLE_RATE,
    `a higher tidb_mem_quota_query in its session${peak > 0 ? lowerBound : ''}`,
    lacksSerialSpill(breach, facts) &&
      'tidb_executor_concurrency = 1: before v8.0, only a serial HashAgg spills',
  ].filter((text) => typeof text === 'string');
}

function serverAdvice(breach: LoggedBreach, ofStatement: readonly string[]): string[] {
  const { peak, error, serverLimit, isSmallVictim } = breach;
  if (serverLimit !== undefined && peak > 0 && !isSmallVictim) {
    const sooner = `tidb_mem_quota_query below ${bytes(peak)}, which spills or cancels it sooner`;
    return [
      ...ofStatement,
      `a tidb_server_memory_limit above ${bytes(serverLimit)}, or a ${sooner}`,
    ];
  }
  if (/analyze panic/.test(error?.text ?? ''))
    return [`${LOWER_SAMPLE_RATE}, or a higher tidb_server_memory_limit`];
  const ofServer = 'a higher tidb_server_memory_limit, or fewer large statements at a time';
  return [...(isSmallVictim ? [] : ofStatement), ofServer];
}

/** An aggregation that has spilled before v8.0 is serial already. */
function lacksSerialSpill({ sql, error, steps }: LoggedBreach, facts: BreachFacts): boolean {
  const { version, operators } = facts;
  const isOld = version === undefined ? error?.isPanic === true : !atLeast(version, [8, 0]);
  if (!isOld || steps.has('groups spilled')) return false;
  const [largest] = operators;
  if (largest !== undefined) return largest.id.startsWith('HashAgg') && largest.disk === 0;
  return mentions(codeTokensOf(sql), 'group by', 'distinct');
}

/** Empty if no command helps. `quota` measures only a query. */
export function nextCommand(breach: LoggedBreach, { defect }: BreachFacts): string {
  const { sql, error, limit, steps, user } = breach;
  if (steps.has('client error') && sql === '')
    return `for the statement and its memory: ${formatCommand('explain', ['tidb.log'])}`;
  if (limit !== 'quota' || error === undefined || kindOf(sql) !== 'read') return '';
  if (defect?.issue === KNOWN_ISSUE.number && /\bledger_accounts\b/.test(sql))
    return `to repeat it on the simulation: ${KNOWN_ISSUE.comparison}`;
  // A shell must not interpret the text of a log.
  const placeholder = `mysql://${/^[\w.-]+$/.test(user) ? `${user}@` : ''}…`;
  const measure = formatCommand('quota', ['query.sql'], { target: { placeholder } });
  return `to measure the quota that it needs: ${measure}`;
}
