import type { RunningStatement } from '../memory/server/alarm.ts';
import type { LimitSettings, MemoryHost } from '../memory/server/node-memory.ts';
import type { TidbNode } from '../node.ts';
import { parseMemoryLimit } from '../settings/memory-variables.ts';
import { expensiveFields, type Field } from '../statement/expensive-query.ts';
import type { SessionActivity } from './session-activity.ts';

/** Gives a node's memory controller access to its variables, sessions and running statements. */
export class TidbMemoryHost implements MemoryHost {
  private known: LimitSettings | undefined = undefined;

  constructor(private readonly node: TidbNode) {}

  /** Cached until a variable is set, because every allocation reads it. */
  get settings(): LimitSettings {
    const { shared } = this.node.parts;
    if (this.known?.version !== shared.globals.version) this.known = limitSettings(this.node);
    return this.known;
  }

  session(connectionId: number): SessionActivity | undefined {
    return this.node.sessions.get(connectionId);
  }

  running(): RunningStatement[] {
    const { node } = this;
    const sessions = [...node.sessions.values()].filter(({ running }) => running !== undefined);
    return sessions.map((session) => {
      const { memory, sinceUs } = session;
      const fields = [...expensiveFields(node, session), ...settingsOf(node, session)];
      const lines = fields.map(([key, value]) => `${key}: ${value}`);
      return {
        memory: memory.consumed,
        sinceUs,
        lines,
        tree: `${memory.current?.withWriteBuffer ?? ''}`,
      };
    });
  }
}

function limitSettings({ parts }: TidbNode): LimitSettings {
  const { shared, costs, configuration, profile } = parts;
  const { globals } = shared;
  const number = (name: string): number => Number(globals.get(name));
  const limit = parseMemoryLimit(globals.get('tidb_server_memory_limit'), costs, true)?.bytes ?? 0;
  // In versions that have both, `server-memory-quota` overrides the newer variable.
  const quota = profile.memory.serverLimit === 'none' ? 0 : configuration.serverMemoryQuota;
  return {
    version: globals.version,
    limitBytes: quota > 0 ? quota : limit,
    sessMinBytes: number('tidb_server_memory_limit_sess_min_size'),
    gcTrigger: number('tidb_server_memory_limit_gc_trigger'),
    alarmRatio: number('tidb_memory_usage_alarm_ratio'),
    keepRecords: number('tidb_memory_usage_alarm_keep_record_num'),
  };
}

/** Extra fields that later versions record for a statement: its memory settings and its plan. */
function settingsOf({ parts }: TidbNode, session: SessionActivity): Field[] {
  if (parts.profile.memory.serverLimit === 'none') return [];
  const { globals } = parts.shared;
  const { columns, rows } = session.explainLast('row');
  const plan = [columns, ...rows].map((cells) => `|${cells.join('|')}|`);
  const rateLimit = globals.get('tidb_enable_rate_limit_action') === 'ON';
  return [
    ['tidb_mem_oom_action', globals.get('tidb_mem_oom_action')],
    ['tidb_server_memory_limit', session.memory.node.limit.usage.limit],
    ['tidb_mem_quota_query', session.memory.current?.quota ?? 0],
    ['tidb_analyze_version', globals.get('tidb_analyze_version')],
    ['tidb_enable_rate_limit_action', String(rateLimit)],
    ['current_analyze_plan', plan.join('\n')],
  ];
}
