import { composeTs, TSO_START_MS } from '../../shared/timestamp.ts';
import { utf8Bytes } from '../memory/chunk-bytes.ts';
import type { ExecDetails } from '../memory/exec-details.ts';
import { formatBytes } from '../memory/format-bytes.ts';
import { sourceOf } from '../memory/stack.ts';
import type { TidbNode, TidbShared } from '../node.ts';
import type { SessionActivity } from '../session/session-activity.ts';
import { nodesIn } from '../sql/ast/walk.ts';
import type { TableName } from '../sql/index.ts';

export type Field = readonly [string, string | number];

/** Maximum length of the logged SQL, bytes. */
const SQL_LENGTH = 8192;

/**
 * Logs a statement that runs long or uses too much memory. Zero and empty fields are omitted.
 * Source: TiDB `util/expensivequery`.
 */
export function logExpensiveQuery(node: TidbNode, session: SessionActivity, message: string): void {
  const { log, profile } = node.parts;
  const source = sourceOf(profile, 'expensivequery.go', 179);
  log('WARN', source, message, expensiveFields(node, session));
}

/** The fields of that log line, in order. The memory alarm's record shows them too. */
export function expensiveFields(node: TidbNode, session: SessionActivity): Field[] {
  const { connectionId, peer, database } = session;
  const memory = session.memory.current;
  const { profile, process, shared } = node.parts;
  const tables = namedTables(memory?.tree).flatMap(
    ({ schema = database, name }) => shared.schema.find(schema, name) ?? [],
  );
  const stats = new Map(tables.map(({ id, name }) => [name, statsVersion(shared, id)]));
  const fields: Field[] = [['cost_time', seconds(process.world.nowUs - session.sinceUs)]];
  if (memory?.details.tasks.length) fields.push(...detailFields(memory.details));
  if (tables.length > 0) fields.push(['stats', [...stats].map((pair) => pair.join(':')).join()]);
  fields.push([profile.memory.connectionField, connectionId], ['user', peer.user]);
  if (database !== '') fields.push(['database', database]);
  if (tables.length > 0) fields.push(['table_ids', `[${tables.map(({ id }) => id).join()}]`]);
  fields.push(['txn_start_ts', memory?.txnStartTs ?? 0]);
  const peak = memory?.peakConsumed ?? 0;
  if (peak > 0) fields.push(['mem_max', `${peak} Bytes (${formatBytes(peak)})`]);
  fields.push(['sql', shortened(session.running ?? '')]);
  if (profile.memory.expensiveQueries === 'repeated') {
    fields.push(['session_alias', ''], ['affected rows', memory?.affectedRows ?? 0]);
  }
  return fields;
}

function detailFields(details: ExecDetails): Field[] {
  const fields: Field[] = [];
  const time = (name: string, us: number): void => {
    if (us > 0) fields.push([name, seconds(us)]);
  };
  const count = (name: string, value: number): void => {
    if (value > 0) fields.push([name, value]);
  };
  time('cop_time', details.copUs);
  time('process_time', details.total('processUs'));
  time('wait_time', details.total('waitUs'));
  time('backoff_time', details.total('backoffUs'));
  count('request_count', details.tasks.length);
  count('total_keys', details.total('totalKeys'));
  count('process_keys', details.total('processKeys'));
  count('num_cop_tasks', details.tasks.length);
  for (const kind of ['process', 'wait'] as const) {
    const { avgUs, p90Us, maxUs, maxAddress } = details.spread(`${kind}Us`);
    fields.push([`${kind}_avg_time`, seconds(avgUs)], [`${kind}_p90_time`, seconds(p90Us)]);
    fields.push([`${kind}_max_time`, seconds(maxUs)], [`${kind}_max_addr`, maxAddress]);
  }
  return fields;
}

/** The table references of a statement, in order, with duplicates. */
export function namedTables(tree: unknown): TableName[] {
  const nodes = nodesIn(tree).filter((node) => node.kind === 'table' || node.kind === 'insert');
  return nodes.map(({ table }) => table);
}

/** The version of a table's statistics is the timestamp of their ANALYZE. */
function statsVersion({ statistics }: TidbShared, tableId: number): number | string {
  const atUs = statistics.get(tableId)?.atUs;
  return atUs === undefined ? 'pseudo' : composeTs(TSO_START_MS + Math.floor(atUs / 1000), 0);
}

/** Seconds as the shortest decimal. */
function seconds(us: number): string {
  return `${us / 1_000_000}s`;
}

function shortened(sql: string): string {
  const length = utf8Bytes(sql);
  return length > SQL_LENGTH ? `${sql.slice(0, SQL_LENGTH)} len(${length})` : sql;
}

/** TiDB's interval for checking its sessions. Here a check runs only when one may be slow. */
export const TICK_US = 100_000;

/**
 * Logs statements that run longer than `tidb_expensive_query_time_threshold`. While nothing is
 * slow, it costs one timer per threshold period. Source: TiDB `util/expensivequery`, `Handle.Run`.
 */
export class ExpensiveWatch {
  private armed = false;
  /** When each session's statement was last logged. */
  private readonly loggedUs = new WeakMap<SessionActivity, number>();

  constructor(private readonly node: TidbNode) {}

  began(): void {
    if (!this.armed) this.arm(this.thresholdUs());
  }

  private arm(us: number): void {
    const { process } = this.node.parts;
    const due = Math.ceil((process.world.nowUs + us) / TICK_US) * TICK_US;
    this.armed = true;
    process.after(due - process.world.nowUs, () => this.check());
  }

  /** Logs the statements over the threshold, and schedules the next check. */
  private check(): void {
    const { process, profile } = this.node.parts;
    const repeats = profile.memory.expensiveQueries === 'repeated';
    const now = process.world.nowUs;
    let next = Infinity;
    for (const session of this.node.sessions.values()) {
      if (session.running === undefined) continue;
      const { sinceUs } = session;
      let lastUs = Math.max(sinceUs, this.loggedUs.get(session) ?? 0);
      if (lastUs + this.thresholdUs() <= now && (lastUs === sinceUs || repeats)) {
        logExpensiveQuery(this.node, session, 'expensive_query');
        this.loggedUs.set(session, now);
        lastUs = now;
      }
      if (lastUs === sinceUs || repeats) next = Math.min(next, lastUs);
    }
    this.armed = false;
    if (next < Infinity) this.arm(Math.max(next + this.thresholdUs() - now, TICK_US));
  }

  private thresholdUs(): number {
    const { globals } = this.node.parts.shared;
    return Number(globals.get('tidb_expensive_query_time_threshold')) * 1_000_000;
  }
}
