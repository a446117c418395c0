import type { QuotaSource } from '../../checker/contract/scenario.ts';
import { ANALYZE_QUOTA } from '../../checker/contract/scenario-sql.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { SearchFeatures } from './features.ts';
import { ARBITRATOR_MODE } from './generate/scenarios.ts';
import type { ServerAccess } from './server-access.ts';

const QUOTA = 'tidb_mem_quota_query';

/** What a search may set on a server. */
export interface ServerOffers {
  /** The variables that this version has, and that the user has not set. */
  readonly variables: ReadonlySet<string>;
  readonly quotaSources: readonly QuotaSource[];
}

export async function readOffers(
  server: ServerAccess,
  features: SearchFeatures,
  execute: Session['execute'],
): Promise<ServerOffers> {
  const namesOf = async (sql: string): Promise<string[]> =>
    (await execute(sql)).rows
      .map(([name]) => String(name))
      .filter((one) => !server.fixed?.has(one));
  const all = await namesOf("SHOW SESSION VARIABLES LIKE 'tidb%'");
  const ofSession = all.filter((name) => name !== ANALYZE_QUOTA && name !== ARBITRATOR_MODE);
  if (!features.has('limits')) return { variables: new Set(ofSession), quotaSources: [] };
  // Only on a server of its own does a search change global variables.
  const globals = server.configure ? await namesOf("SHOW GLOBAL VARIABLES LIKE 'tidb_mem%'") : [];
  // Older versions ignore this hint.
  const { rows } = await execute(`SELECT /*+ SET_VAR(${QUOTA} = 123456) */ @@${QUOTA}`);
  return {
    variables: new Set([...ofSession, ...globals]),
    quotaSources: [
      'MEMORY_QUOTA',
      ...(String(rows[0]?.[0]) === '123456' ? (['SET_VAR'] as const) : []),
      ...(globals.includes(QUOTA) ? (['global variable'] as const) : []),
    ],
  };
}
