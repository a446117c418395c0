/**
 * The table grew into its quota, so its statement failed only just above it, after every
 * action had been tried. Here the quota falls instead, in steps too small to skip that range.
 */

import { SECOND_US } from '../../../base/time-units.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { VERIFY } from '../../../cases/ledger/ledger-sql.ts';
import { failureText } from '../../../cases/shared/responses.ts';
import { quotaEnding } from '../../../checker/errors/errors.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import { missingKinds } from '../../../commands/reproduce/issue-log.ts';
import { runsOf } from '../../../commands/reproduce/memory-lines.ts';
import type { LineRun } from '../../../reports/model/reproduction.ts';
import { bytes } from '../../../reports/wording/wording.ts';
import type { Incident, IncidentEnding } from '../../explain/incident.ts';
import { incidentsIn } from '../../explain/incidents.ts';
import { textOf } from '../../servers/connect/server-queries.ts';
import { ForeignLog } from '../../servers/logs/foreign/foreign-log.ts';
import type { RealWorld } from '../../servers/observe/real-world.ts';
import type { ServerRequest } from './on-server.ts';

const FIRST_QUOTA = 16 * 2 ** 20;
const MIN_QUOTA = 2 ** 18;
const STEP = 0.9;
/** The log lags behind the response. */
const LOG_DELAY_US = SECOND_US;

/** One execution of the statement. */
export interface QuotaTrial {
  readonly quota: number;
  readonly ending: IncidentEnding;
  readonly error: string;
  readonly sessionUsable: boolean;
  readonly hasSpilled: boolean;
  readonly incidents: readonly Incident[];
  readonly lines: readonly LineRun[];
}

export async function verifyUnderFallingQuotas(
  world: RealWorld,
  { stop, say }: Pick<ServerRequest, 'stop' | 'say'>,
): Promise<QuotaTrial[]> {
  const all: QuotaTrial[] = [];
  for (
    let quota = FIRST_QUOTA;
    quota >= MIN_QUOTA && !stop.aborted && !isConclusive(all);
    quota = Math.floor(quota * STEP)
  ) {
    const verification = await verifyUnder(world, quota);
    say(`under a quota of ${bytes(quota)}: ${outcomeWords(verification)}`);
    all.push(verification);
  }
  return all;
}

export function outcomeWords({
  ending,
  hasSpilled,
}: Pick<QuotaTrial, 'ending' | 'hasSpilled'>): string {
  return `${hasSpilled ? 'spilled and ' : ''}${ending === 'answered' ? 'completed' : ending}`;
}

/** Whether a further execution could show nothing more. */
function isConclusive(all: readonly QuotaTrial[]): boolean {
  const last = all.at(-1);
  if (last === undefined || last.ending === 'answered') return false;
  if (!last.sessionUsable || last.lines.length === 0) return true;
  return last.ending === 'cancelled'
    ? all.some(({ hasSpilled }) => hasSpilled)
    : missingKinds(last.lines).length === 0;
}

async function verifyUnder(world: RealWorld, quota: number): Promise<QuotaTrial> {
  world.drainLogs(() => undefined);
  const session = await world.source.connect();
  const id = await textOf(session, 'SELECT CONNECTION_ID()');
  const ends = (world.servers.logs ?? []).flatMap((log) =>
    log instanceof ForeignLog ? log.own.add(id) : [],
  );
  await session.execute(`SET tidb_mem_quota_query = ${quota}`);
  await session.execute('BEGIN');
  const failure = await session.execute(VERIFY).then(
    () => undefined,
    (error: Error) => error,
  );
  const sessionUsable = await session.execute('SELECT COUNT(*) FROM ledger_accounts').then(
    () => true,
    () => false,
  );
  session.close();
  for (const end of ends) end();
  await world.sleep(LOG_DELAY_US);
  const lines: string[] = [];
  world.drainLogs((_node, line) => lines.push(line));
  const runs = runsOf(lines);
  return {
    quota,
    ending: endingOf(failure),
    error: failure?.message ?? '',
    sessionUsable,
    hasSpilled: runs.some(({ kind }) => kind === 'spill-rows' || kind === 'spill-groups'),
    incidents: incidentsIn(lines),
    lines: runs,
  };
}

function endingOf(failure: Error | undefined): IncidentEnding {
  if (failure === undefined) return 'answered';
  if (!(failure instanceof SqlError)) return 'crashed';
  const ending = quotaEnding(failureText(failure), true);
  if (ending !== undefined) return ending;
  throw new UsageError(
    `--target: the verification failed, but not at its quota: ${failureText(failure)}`,
  );
}
