import type { TidbNode } from '../node.ts';
import { dateOf, defined, type SchemaTable } from './definition.ts';

/** A table whose rows need only the memory of a node. */
export interface MemoryTable extends SchemaTable {
  rows(node: Pick<TidbNode, 'memory'>): ReturnType<SchemaTable['rows']>;
}

/** The sessions that a node has killed to enforce `tidb_server_memory_limit`. */
export const MEMORY_USAGE_OPS_HISTORY: MemoryTable = {
  name: 'MEMORY_USAGE_OPS_HISTORY',
  isIn: ({ memory }) => memory.serverLimit !== 'none',
  columns: defined(`
    TIME datetime, OPS varchar(20), MEMORY_LIMIT bigint(21), MEMORY_CURRENT bigint(21),
    PROCESSID bigint(21) unsigned, MEM bigint(21) unsigned, DISK bigint(21) unsigned,
    CLIENT varchar(64), DB varchar(64), USER varchar(16), SQL_DIGEST varchar(64),
    SQL_TEXT varchar(256)
  `),
  rows({ memory }) {
    return memory.limit.history.map((kill) => [
      dateOf(kill.wallUs),
      'SessionKill',
      kill.memoryLimit,
      kill.memoryCurrent,
      kill.connection,
      kill.consumed,
      kill.disk,
      kill.peer.address,
      kill.database,
      kill.peer.user,
      kill.digest,
      kill.sql,
    ]);
  },
};

/** A node's memory usage, and the actions taken by its server memory limit. */
export const MEMORY_USAGE: MemoryTable = {
  name: 'MEMORY_USAGE',
  isIn: ({ memory }) => memory.serverLimit !== 'none',
  columns: defined(`
    MEMORY_TOTAL bigint(21) not null, MEMORY_LIMIT bigint(21) not null,
    MEMORY_CURRENT bigint(21) not null, MEMORY_MAX_USED bigint(21) not null,
    CURRENT_OPS varchar(50), SESSION_KILL_LAST datetime, SESSION_KILL_TOTAL bigint(21) not null,
    GC_LAST datetime, GC_TOTAL bigint(21) not null, DISK_USAGE bigint(21) not null,
    QUERY_FORCE_DISK bigint(21) not null
  `),
  rows({ memory }) {
    const { total, limit, current, maxUsed, shrinking, diskUsage, ...counts } = memory.limit.usage;
    const operation = shrinking ? 'shrink' : null;
    return [
      [
        total,
        limit,
        current,
        maxUsed,
        operation,
        dateOf(counts.killLastUs),
        counts.killTotal,
        dateOf(counts.gcLastUs),
        counts.gcTotal,
        diskUsage,
        counts.queryForceDisk,
      ],
    ];
  },
};
