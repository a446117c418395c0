import { cancelsWithoutPanic } from '../../../base/releases.ts';
import { UsageError } from '../../../base/usage-error.ts';
import { createLedger, DROP_TABLE, insertAccounts } from '../../../cases/ledger/ledger-sql.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { comparedWithIssue, missingKinds } from '../../../commands/reproduce/issue-log.ts';
import type { LineRun, Reproduction } from '../../../reports/model/reproduction.ts';
import type { Incident, IncidentEnding } from '../../explain/incident.ts';
import type { RealWorld } from '../../servers/observe/real-world.ts';
import { openWorld } from '../../servers/open-world.ts';
import type { RealTarget } from '../../servers/real-target.ts';
import { type QuotaTrial, verifyUnderFallingQuotas } from './falling-quotas.ts';

/**
 * Issue 32624 on a real TiDB: its table, its statement, and a quota below the statement's need. The
 * server's own log shows how it reacts.
 */

const ACCOUNTS = 10_000;
const ROWS_EACH = 4;
const BATCH = 1000;
const LOADERS = 4;

export interface ServerRequest {
  readonly issue: string;
  readonly target: RealTarget;
  readonly passwordFile: string | undefined;
  readonly stop: AbortSignal;
  readonly out: string;
  say(text: string): void;
}

/** Result of the issue on a real server: one JSON value. */
export interface ServerReproduction {
  readonly schema: 'wavetank.reproduce-server/1';
  readonly issue: string;
  readonly version: string;
  /** The quota of the failed execution that the other fields describe, in bytes. */
  readonly quota: number;
  readonly ending: IncidentEnding;
  /** The client's error; empty if there was none. */
  readonly error: string;
  readonly sessionUsable: boolean;
  /** From the server's log; empty if that is not available. */
  readonly incidents: readonly Incident[];
  /** The lines of the issue's log, compared with `lines`; empty if the log is not available. */
  readonly issueLog: Reproduction['issueLog'];
  /** The lines about memory that the server logged. */
  readonly lines: readonly LineRun[];
  /** The `quota`, `ending` and `hasSpilled` of every execution, in order. */
  readonly executions: readonly Pick<QuotaTrial, 'quota' | 'ending' | 'hasSpilled'>[];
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
    const all = await verifyUnderFallingQuotas(world, request);
    return stop.aborted ? undefined : summaryOf(issue, world.version.name, all);
  } finally {
    await world.stop();
  }
}

/** Shows an unexpected failure if there is one, or else the one that is most like the issue's. */
function summaryOf(issue: string, version: string, all: readonly QuotaTrial[]): ServerReproduction {
  const expected = cancelsWithoutPanic(version) ? 'cancelled' : 'panicked';
  const isKnown = ({ ending, sessionUsable }: QuotaTrial): boolean =>
    sessionUsable && ending === expected;
  const [failure] = all
    .filter(({ ending }) => ending !== 'answered')
    .sort(
      (a, b) =>
        Number(isKnown(a)) - Number(isKnown(b)) ||
        missingKinds(a.lines).length - missingKinds(b.lines).length ||
        Number(b.hasSpilled) - Number(a.hasSpilled),
    );
  const shown = failure ?? (all.at(-1) as QuotaTrial);
  const { hasSpilled: _, ...facts } = shown;
  return {
    schema: 'wavetank.reproduce-server/1',
    issue,
    version,
    ...facts,
    issueLog: shown.lines.length === 0 ? [] : comparedWithIssue(shown.lines),
    executions: all.map(({ quota, ending, hasSpilled }) => ({ quota, ending, hasSpilled })),
    asKnown: isKnown(shown),
  };
}

/** The table of the issue: rows in insertion order, in several regions. */
async function fill({ source }: RealWorld, stop: AbortSignal): Promise<void> {
  const first = await source.connect();
  await first.execute(DROP_TABLE);
  await first.execute(createLedger('nonclustered'));
  const rows = ACCOUNTS * ROWS_EACH;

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
  // Last, because PD merges small regions again.
  await first.execute(`SPLIT TABLE ledger_accounts BETWEEN (0) AND (${rows}) REGIONS 16`);
  for (const session of [first, ...others]) session.close();
}
