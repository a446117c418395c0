import { SECOND_US } from '../../base/time-units.ts';
import { UsageError } from '../../base/usage-error.ts';
import { createLedger, DROP_TABLE, insertAccounts, VERIFY } from '../../cases/ledger/ledger-sql.ts';
import { failureText } from '../../cases/responses.ts';
import { quotaEnding } from '../../checker/contract/errors.ts';
import { cancelsWithoutPanic } from '../../checker/quota/quota-evidence.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { openWorld } from '../../runner/servers/open-world.ts';
import type { RealTarget } from '../../runner/servers/real-target.ts';
import type { RealWorld } from '../../runner/servers/real-world.ts';
import type { Incident, IncidentEnding } from '../explain/incident.ts';
import { incidentsIn } from '../explain/incidents.ts';

/**
 * Issue 32624 on a real TiDB: its table, its statement, and a quota below the statement's need. The
 * server's own log shows how it reacts.
 */

const ACCOUNTS = 100_000;
const ROWS_EACH = 4;
const BATCH = 1000;
const LOADERS = 4;
const QUOTA = 40 * 2 ** 20;
const MIN_QUOTA = 2 ** 20;
/** The log lags behind the response. */
const LOG_DELAY_US = SECOND_US;

export interface ServerRequest {
  readonly issue: string;
  readonly target: RealTarget;
  readonly passwordFile: string | undefined;
  readonly stop: AbortSignal;
  say(text: string): void;
}

/** Result of the issue on a real server: one JSON value. */
export interface ServerReproduction {
  readonly schema: 'wavetank.reproduce-server/1';
  readonly issue: string;
  readonly version: string;
  /** The first quota under which the statement failed, in bytes. */
  readonly quota: number;
  readonly ending: IncidentEnding;
  /** The client's error; empty if there was none. */
  readonly error: string;
  readonly sessionUsable: boolean;
  /** From the server's log; empty if that is not available. */
  readonly incidents: readonly Incident[];
  /** Whether the server behaved as expected of its version. */
  readonly asKnown: boolean;
}

/** Undefined if it was stopped. Throws a `UsageError` for a server that is not TiDB. */
export async function reproduceOnServer(
  request: ServerRequest,
): Promise<ServerReproduction | undefined> {
  const { issue, stop, say } = request;
  const world = await openWorld({
    ...request,
    stopping: () => stop.aborted,
    checkServer({ product, name }) {
      if (product === 'TiDB') return;
      throw new UsageError(`issue ${issue} is a TiDB issue, but the server is ${name}`);
    },
  });
  try {
    say(`${world.version.name}: filling the ledger's table with ${ACCOUNTS * ROWS_EACH} rows`);
    await fill(world, stop).catch((error: Error) => {
      throw new UsageError(`--target: the table could not be filled: ${error.message}`);
    });
    for (let quota = QUOTA; !stop.aborted; quota /= 2) {
      say(`running the verification under a quota of ${quota / 2 ** 20} MiB`);
      const found = await verifyUnder(world, quota);
      if (found.ending === 'answered' && quota > MIN_QUOTA) continue;
      const version = world.version.name;
      const asKnown = found.sessionUsable && isKnown(version, found.ending);
      return { schema: 'wavetank.reproduce-server/1', issue, version, quota, ...found, asKnown };
    }
    return undefined;
  } finally {
    await world.stop();
  }
}

/** The table of the issue: rows in insertion order, in several regions. */
async function fill({ source }: RealWorld, stop: AbortSignal): Promise<void> {
  const first = await source.connect();
  await first.execute(DROP_TABLE);
  await first.execute(createLedger('nonclustered'));
  const rows = ACCOUNTS * ROWS_EACH;
  await first.execute(`SPLIT TABLE ledger_accounts BETWEEN (0) AND (${rows}) REGIONS 16`);
  let at = 0;
  let group = 0n;
  const load = async (session: Session): Promise<void> => {
    while (at < rows && !stop.aborted) {
      const from = at % ACCOUNTS;
      const causality = Math.floor(at / ACCOUNTS);
      at += BATCH;
      await session.execute(insertAccounts(from, from + BATCH, () => group++, causality));
    }
  };
  const others = await Promise.all(Array.from({ length: LOADERS - 1 }, () => source.connect()));
  // When one loader fails, the others find no batch left.
  await Promise.all([first, ...others].map(load)).finally(() => {
    at = rows;
  });
  if (!stop.aborted) await first.execute('ANALYZE TABLE ledger_accounts');
  for (const session of [first, ...others]) session.close();
}

async function verifyUnder(world: RealWorld, quota: number) {
  world.drainLogs(() => undefined);
  const session = await world.source.connect();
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
  await world.sleep(LOG_DELAY_US);
  const lines: string[] = [];
  world.drainLogs((_node, line) => lines.push(line));
  return {
    ending: endingOf(failure),
    error: failure?.message ?? '',
    sessionUsable,
    incidents: incidentsIn(lines),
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

function isKnown(version: string, ending: IncidentEnding): boolean {
  return ending === (cancelsWithoutPanic(version) ? 'cancelled' : 'panicked');
}
