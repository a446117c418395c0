import type { Session } from '../../../../cluster/shared/session.ts';
import { variableOf } from '../../connect/server-queries.ts';
import { configured } from '../evidence/open-evidence.ts';

/** What a session does at its quota. Before v6.1, the action is in the configuration file. */
export async function readEnforcement(
  session: Session,
): Promise<{ cancels: boolean; throttles: boolean }> {
  const variable = (name: string): Promise<string> => variableOf(session, name);
  const action =
    (await variable('tidb_mem_oom_action')) ||
    configured(await variable('tidb_config'), 'oom-action');
  return {
    cancels: action?.toLowerCase() !== 'log',
    throttles: /^(?:1|on)$/i.test(await variable('tidb_enable_rate_limit_action')),
  };
}
