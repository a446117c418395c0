/**
 * What a TiDB node shows of its total memory: the entries of its log, its two usage tables and the
 * records of its alarm. A real node gives the same events, and `checker/quota/nodes/` checks both.
 */
import {
  MEMORY_USAGE,
  MEMORY_USAGE_OPS_HISTORY,
  type MemoryTable,
  type NodeMemory,
  type NodeWatcher,
} from '../../tidb/index.ts';

interface OfNode {
  readonly node: string;
  readonly atUs: number;
  /** It happened between this time and `atUs`. A real node is only polled. */
  readonly earliestUs: number;
}

export interface NodeKill extends OfNode {
  readonly kind: 'kill';
  readonly connection: string;
  readonly heap: number;
  readonly limit: number;
  /** Absent if the other sessions are not visible. */
  readonly hadRival?: boolean;
}

export interface NodeAlarm extends OfNode {
  readonly kind: 'alarm';
  readonly heap: number;
  /** The bytes of which the threshold is a share. */
  readonly capacity: number;
  readonly ratio: number;
}

/** A row of a table, by the names of its columns. */
export type NamedValues = Readonly<Record<string, unknown>>;

export interface NodeReading extends OfNode {
  readonly kind: 'reading';
  /** Absent before v6.4, like `history`. */
  readonly usage?: NamedValues | undefined;
  readonly history: readonly NamedValues[];
  /** The paths of all files of the alarm's records. */
  readonly recordFiles: readonly string[];
  readonly keptRecords: number;
  /** Only of a simulated node, right after its periodic check: what that check has seen. */
  readonly check?: PeriodicCheck;
}

export interface PeriodicCheck {
  readonly heap: number;
  /** `tidb_server_memory_limit`; 0 if there is none. */
  readonly limit: number;
  readonly gcTrigger: number;
  readonly alarmCapacity: number;
  readonly alarmRatio: number;
}

export type NodeEvent = (OfNode & { readonly kind: 'start' }) | NodeKill | NodeAlarm | NodeReading;

/** Reads simulated nodes without a request, so that no trace changes. */
export class NodeEvents implements NodeWatcher {
  constructor(private readonly listener: (event: NodeEvent) => void) {}

  started(node: NodeMemory): void {
    this.listener({ kind: 'start', ...now(node) });
  }

  killed(node: NodeMemory, connection: number, hadRival: boolean): void {
    const { heap, limit } = checkOf(node);
    this.listener({
      kind: 'kill',
      ...now(node),
      connection: String(connection),
      heap,
      limit,
      hadRival,
    });
  }

  alarmed(node: NodeMemory): void {
    const { heap, alarmCapacity: capacity, alarmRatio: ratio } = checkOf(node);
    this.listener({ kind: 'alarm', ...now(node), heap, capacity, ratio });
  }

  checked(node: NodeMemory): void {
    const { files } = node.parts;
    const paths = files.all().map(([path]) => path);
    this.listener({
      kind: 'reading',
      ...now(node),
      usage: rowsOf(MEMORY_USAGE, node)[0],
      history: rowsOf(MEMORY_USAGE_OPS_HISTORY, node),
      recordFiles: paths.filter((path) => path.startsWith(`${files.folder}/`)),
      keptRecords: node.host.settings.keepRecords,
      check: checkOf(node),
    });
  }
}

function now({ parts, nowUs }: NodeMemory): OfNode {
  return { node: parts.process.name, atUs: nowUs, earliestUs: nowUs };
}

/** Before v6.4 the alarm's threshold is a share of `server-memory-quota`. */
function checkOf({ heapInuse: heap, host, parts, tracker }: NodeMemory): PeriodicCheck {
  const { limitBytes: limit, gcTrigger, alarmRatio } = host.settings;
  const own = parts.profile.memory.serverLimit === 'none' ? tracker.limit : limit;
  return {
    heap,
    limit,
    gcTrigger,
    alarmRatio,
    alarmCapacity: own > 0 ? own : parts.costs.memoryBytes,
  };
}

function rowsOf(table: MemoryTable, memory: NodeMemory): NamedValues[] {
  if (table.isIn?.(memory.parts.profile) === false) return [];
  return table
    .rows({ memory })
    .map((row) => Object.fromEntries(table.columns.map(({ name }, i) => [name, row[i]])));
}
