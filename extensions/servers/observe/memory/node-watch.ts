import { readdirSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { ifPossible } from '../../../../base/if-possible.ts';
import { formatSize } from '../../../../base/size.ts';
import { ignoreFailure } from '../../../../cases/shared/responses.ts';
import { type NodeProblem, violationAt } from '../../../../checker/quota/nodes/node-problem.ts';
import type {
  NamedValues,
  NodeEvent,
  NodeKill,
  NodeReading,
} from '../../../../cluster/checks/memory/node-events.ts';
import type { Session } from '../../../../cluster/shared/session.ts';
import type { Collector } from '../../../../rules/collector.ts';
import { LogEntry } from '../../../../runner/logs/log-entry.ts';
import { inSession } from '../../connect/server-queries.ts';
import type { ServerLog } from '../../logs/server-log.ts';

/** Source: TiDB `util/servermemorylimit` and `util/memoryusagealarm`. */
const LINE = /Welcome to TiDB|global memory controller|has the risk of OOM/;
const KILL = 'global memory controller tries to kill the top1 memory consumer';
const KILLED = 'global memory controller killed the top1 memory consumer successfully';
/** The field's name on master, from v6.4, and before that. */
const LIMIT_OF_ALARM = [
  'tidb-server_memory_limit',
  'tidb_server_memory_limit',
  'server-memory-quota',
];
const RECORDS = 'oom_record';

export interface WatchedNode {
  readonly log: ServerLog;
  /** Undefined if its tables must not be queried. */
  readonly connect: (() => Promise<Session>) | undefined;
  nowUs(): number;
  listener(event: NodeEvent): void;
  /** Takes the violations of `quota.server-limit`. */
  readonly collector: Collector;
  /** Otherwise its tables are left alone until it has logged a kill or an alarm. */
  readonly isNearLimit: boolean;
}

/** Turns the log, the usage tables and the alarm's records of one TiDB node into events. */
export class NodeWatch {
  /** When the log was last known to have been read to its end. */
  private readUs = 0;
  private events = 0;
  private isNearLimit: boolean;
  /** The connection of a kill that the node has not yet logged as complete. */
  private victim: string | undefined = undefined;

  constructor(private readonly node: WatchedNode) {
    this.isNearLimit = node.isNearLimit;
  }

  read(line: string): void {
    if (!LINE.test(line)) return;
    const entry = new LogEntry(line, this.node.log.node, '');
    if (entry.message === KILLED) this.victim = undefined;
    const event = this.eventOf(entry);
    if (event === undefined) return;
    this.events++;
    if (event.kind === 'start') this.victim = undefined;
    else this.isNearLimit = true;
    if (event.kind === 'kill') this.checkKill(event);
    this.node.listener(event);
  }

  /** A reading counts only if the node has logged nothing meanwhile, which it might not show yet. */
  async poll(): Promise<void> {
    const { connect, log, listener } = this.node;
    const eventsBefore = this.events;
    const earliestUs = this.readLog();
    if (connect === undefined || !this.isNearLimit) return;
    const tables = await inSession(connect(), readTables).catch(ignoreFailure);
    const recordFiles = this.recordFiles();
    const atUs = this.readLog();
    if (tables === undefined || this.events > eventsBefore) return;
    listener({ kind: 'reading', node: log.node, earliestUs, atUs, recordFiles, ...tables });
  }

  private readLog(): number {
    const nowUs = this.node.nowUs();
    this.node.log.read();
    this.readUs = nowUs;
    return nowUs;
  }

  private eventOf(entry: LogEntry): NodeEvent | undefined {
    const { message, node } = entry;
    const time = { node, earliestUs: this.readUs, atUs: this.node.nowUs() };
    const number = (...names: string[]): number => entry.number(...names) ?? Number.NaN;
    if (message.startsWith('Welcome to TiDB')) return { kind: 'start', ...time };
    if (message === KILL) {
      const connection = entry.text('conn', 'connID') ?? '';
      return {
        kind: 'kill',
        ...time,
        connection,
        heap: number('heap inuse'),
        limit: number('tidb_server_memory_limit'),
      };
    }
    if (!message.includes('has the risk of OOM')) return undefined;
    // Without a limit of its own, the node compares the memory of the whole machine.
    return {
      kind: 'alarm',
      ...time,
      heap: number('system memory usage', 'tidb-server memory usage'),
      capacity: number('system memory total', ...LIMIT_OF_ALARM),
      ratio: number('memory-usage-alarm-ratio'),
    };
  }

  private checkKill({ node, atUs, connection, heap, limit }: NodeKill): void {
    const { collector } = this.node;
    const check = (
      rule: 'quota.server-limit.reaction' | 'quota.server-limit.victim',
      problem: NodeProblem | false,
    ): void => {
      collector.examined[rule]++;
      if (problem) collector.report(rule, atUs, violationAt(node, problem));
    };
    collector.examined['quota.server-limit']++;
    check(
      'quota.server-limit.reaction',
      heap <= limit && {
        observed: `killed connection ${connection} with a heap of ${formatSize(heap)}`,
        expected: `a kill only above its limit of ${formatSize(limit)}`,
      },
    );
    check(
      'quota.server-limit.victim',
      this.victim !== undefined && {
        observed: `killed connection ${connection} while connection ${this.victim} was still being killed`,
        expected: `connection ${this.victim} ends first`,
      },
    );
    this.victim = connection;
  }

  /** TiDB keeps them beside its log. */
  private recordFiles(): string[] {
    const folders = new Set(this.node.log.files.map((file) => join(dirname(file), RECORDS)));
    return [...folders].flatMap((folder) => {
      const names =
        ifPossible(() => readdirSync(folder, { recursive: true, encoding: 'utf8' })) ?? [];
      return names.filter((name) => dirname(name) !== '.').map((name) => join(folder, name));
    });
  }
}

async function readTables(
  session: Session,
): Promise<Pick<NodeReading, 'usage' | 'history' | 'keptRecords'>> {
  const rowsOf = async (table: string): Promise<NamedValues[]> => {
    const { columns, rows } = await session.execute(`SELECT * FROM information_schema.${table}`);
    return rows.map((row) => Object.fromEntries(columns.map((name, i) => [name, row[i]])));
  };
  const [usage] = await rowsOf('MEMORY_USAGE');
  const history = await rowsOf('MEMORY_USAGE_OPS_HISTORY');
  const { rows } = await session.execute('SELECT @@tidb_memory_usage_alarm_keep_record_num');
  return { usage, history, keptRecords: Number(rows[0]?.[0]) };
}
