import { cached } from '../../../../base/cached.ts';
import { ER } from '../../../../base/error-codes.ts';
import { SECOND_US } from '../../../../base/time-units.ts';
import type { ExecutionRecord } from '../../../../checker/contract/execution.ts';
import { ROW_CONTAINER } from '../../../../checker/contract/operators.ts';
import { codeOf } from '../../../../checker/errors/errors.ts';
import { violationAt } from '../../../../checker/quota/nodes/node-problem.ts';
import type { PressureAction } from '../../../../checker/quota/pressure-record.ts';
import { cancelledDespiteLog } from '../../../../checker/quota/quota-cancel.ts';
import type { Collector } from '../../../../rules/collector.ts';
import { violationBy } from '../../../../rules/statement-violation.ts';
import { LogEntry } from '../../../../runner/logs/log-entry.ts';
import { eventsIn } from '../../logs/log-events.ts';

/** A line that no statement has claimed by then is of another client. */
const UNCLAIMED_US = 300 * SECOND_US;

/** The message of the last action, which logs or cancels. Source: TiDB `util/expensivequery`. */
const LAST_ACTION = 'memory exceeds quota';

/** The actions in TiDB's log, until the record of their statement takes them. */
export class LoggedActions {
  /** The last action states its connection, and a spill or the rate limit only its quota. */
  private readonly byConnection = new Map<string | undefined, PressureAction[]>();
  private readonly byQuota = new Map<number | undefined, PressureAction[]>();
  private sweptUs = 0;

  constructor(private readonly collector: Collector) {}

  /** @param atUs when the line was read */
  read(line: string, node: string, atUs: number): void {
    if (!line.includes(LAST_ACTION)) return;
    const entry = new LogEntry(line, node, '');
    const [consumed = 0, quotaBytes = 0] = [entry.number('consumed'), entry.number('quota')];
    const reason = consumed >= quotaBytes ? 'quota' : 'soft limit';
    const operator = eventsIn(entry).spill?.operator;
    const ofQuota = (): PressureAction[] => cached(this.byQuota, quotaBytes, () => []);
    if (operator) ofQuota().push({ atUs, action: 'spill', reason, operator });
    else if (entry.message.includes('destroy one token')) {
      ofQuota().push({ atUs, action: 'rate limit', reason: 'quota' });
      this.checkTokens(entry, atUs);
    } else if (entry.message === LAST_ACTION) {
      const ofConnection = cached(this.byConnection, entry.text('conn', 'conn_id'), () => []);
      ofConnection.push({ atUs, action: 'log', reason: 'quota' });
    }
  }

  /** Takes the actions of an execution. Statements that run at once are told apart by their quotas. */
  readonly claim = (record: ExecutionRecord, fromUs: number, untilUs: number): PressureAction[] => {
    const { quotaBytes, sent, enforcement } = record;
    const isOwn = (one: PressureAction): boolean => one.atUs >= fromUs && mayHaveHad(record, one);
    const own = [
      ...take(this.byQuota, quotaBytes, isOwn),
      ...take(this.byConnection, sent?.connection?.toString(), isOwn),
    ].sort((a, b) => a.atUs - b.atUs);
    this.sweep(fromUs);
    // CANCEL writes the same line as LOG.
    const actions = own.filter(({ action }) => action !== 'log' || enforcement === 'logs');
    if (actions.some(({ action }) => action === 'log')) this.checkLogged(record, untilUs);
    return actions.map(({ atUs, action, reason, operator }) => ({
      atUs: Math.min(atUs, untilUs),
      action,
      reason,
      operator: operator === ROW_CONTAINER ? ownerOfContainer(record) : operator,
    }));
  };

  /** Scripts log hundreds of actions a second, so not every claim may look at them all. */
  private sweep(nowUs: number): void {
    if (nowUs - this.sweptUs < UNCLAIMED_US / 10) return;
    this.sweptUs = nowUs;
    for (const actions of [this.byQuota, this.byConnection])
      for (const key of actions.keys())
        take(actions, key, ({ atUs }) => atUs <= nowUs - UNCLAIMED_US);
  }

  /** Source: TiDB `store/copr/coprocessor.go`, `rateLimitAction`. */
  private checkTokens(entry: LogEntry, atUs: number): void {
    const { collector } = this;
    collector.examined['quota.order']++;
    collector.examined['quota.order.rate-limit']++;
    if ((entry.number('remaining token count') ?? 0) >= 2) return;
    const observed = "the rate limit destroyed a table reader's last token";
    const expected = 'the rate limit delegates to the next action';
    collector.report(
      'quota.order.rate-limit',
      atUs,
      violationAt(entry.node, { observed, expected }),
    );
  }

  private checkLogged({ sql, error = '', sent }: ExecutionRecord, atUs: number): void {
    const { collector } = this;
    collector.examined['quota.order']++;
    collector.examined['quota.order.log']++;
    if (codeOf(error) !== ER.MEMORY_EXCEED_FOR_QUERY) return;
    const statement = { node: 'TiDB', connection: 0, beganUs: atUs, ...sent, sql };
    collector.report('quota.order.log', atUs, violationBy(statement, cancelledDespiteLog(sql)));
  }
}

/** Removes some of the actions under a key, and returns them. */
function take<Key>(
  actions: Map<Key, PressureAction[]>,
  key: Key,
  isTaken: (action: PressureAction) => boolean,
): PressureAction[] {
  const all = actions.get(key) ?? [];
  const kept = all.filter((one) => !isTaken(one));
  if (kept.length > 0) actions.set(key, kept);
  else actions.delete(key);
  return all.filter(isTaken);
}

/** A statement that has provably stayed in memory cannot own a spill. */
function mayHaveHad({ ending, diskBytes }: ExecutionRecord, { action }: PressureAction): boolean {
  return action !== 'spill' || ending !== 'completed' || diskBytes === undefined;
}

/** The log does not name the owner of a row container, but the plan or a hint may leave only one. */
function ownerOfContainer({ sql, operators }: ExecutionRecord): string | undefined {
  if (operators !== undefined) {
    const [owner, other] = operators.filter((name) => /^(?:HashJoin|MergeJoin|CTE)$/.test(name));
    return other === undefined ? owner : undefined;
  }
  if (sql.includes('MERGE_JOIN(')) return 'MergeJoin';
  return sql.includes('HASH_JOIN(') ? 'HashJoin' : undefined;
}
