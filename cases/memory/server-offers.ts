import type { QuotaSource } from '../../checker/contract/scenario.ts';
import { ANALYZE_QUOTA, quotaSteps } from '../../checker/contract/scenario-sql.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { ignoreFailure } from '../shared/responses.ts';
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
  isBasic: boolean,
  execute: Session['execute'],
): Promise<ServerOffers> {
  const namesOf = async (sql: string): Promise<string[]> =>
    (await execute(sql)).rows
      .map(([name]) => String(name))
      .filter((one) => !server.fixed?.has(one));
  const all = await namesOf("SHOW SESSION VARIABLES LIKE 'tidb%'");
  const ofSession = all.filter((name) => name !== ANALYZE_QUOTA && name !== ARBITRATOR_MODE);
  if (isBasic) return { variables: new Set(ofSession), quotaSources: [] };
  // Only on a server of its own does a search change global variables.
  const globals = server.configure ? await namesOf("SHOW GLOBAL VARIABLES LIKE 'tidb_mem%'") : [];
  return {
    variables: new Set([...ofSession, ...globals]),
    quotaSources: [
      'MEMORY_QUOTA',
      ...((await applies(server, 'SET_VAR')) ? (['SET_VAR'] as const) : []),
      ...((await applies(server, 'binding')) ? (['binding'] as const) : []),
      ...(globals.includes(QUOTA) ? (['global variable'] as const) : []),
    ],
  };
}

/** Older versions ignore SET_VAR, and the simulation has no bindings. */
async function applies(server: ServerAccess, quotaSource: QuotaSource): Promise<boolean> {
  const quotaBytes = 1_234_567;
  const { before, sql } = quotaSteps({ sql: `SELECT @@${QUOTA}`, quotaBytes, quotaSource });
  const session = await server.connect();
  try {
    for (const each of before) await session.execute(each).catch(ignoreFailure);
    return Number((await session.execute(sql)).rows[0]?.[0]) === quotaBytes;
  } finally {
    session.close();
  }
}
