/** What the trackers of a real TiDB hold between statements. */
import { setTimeout as sleep } from 'node:timers/promises';
import { ignoreFailure } from '../../../../cases/shared/client/responses.ts';
import type { Accounting } from '../../../../checker/contract/execution.ts';
import type { Datum } from '../../../../cluster/shared/datum.ts';
import type { Session } from '../../../../cluster/shared/session.ts';

/** Workers may release their bytes after the response, so a difference counts only if it stays. */
const SETTLING_PAUSES_MS = [10, 40, 200, 750];

type Figures = readonly number[];

/** The columns are unsigned, so a tracker below zero shows as a huge number. */
function signed(value: Datum): number {
  return Number(BigInt.asIntN(64, BigInt(String(value ?? 0))));
}

/** Undefined if the query fails, as on a release without those columns, or has no row. */
async function figuresOf(session: Session, sql: string): Promise<Figures | undefined> {
  const result = await session.execute(sql).catch(ignoreFailure);
  return result?.rows[0]?.map(signed);
}

/** The changes since `before`, once they have vanished or have outlasted all pauses. */
async function lastingChanges(
  before: Figures,
  read: () => Promise<Figures | undefined>,
): Promise<Figures | undefined> {
  const pausesMs = [...SETTLING_PAUSES_MS];
  for (;;) {
    const changes = (await read())?.map((now, at) => now - (before[at] ?? 0));
    const pauseMs = pausesMs.shift();
    if (pauseMs === undefined || !changes?.some((change) => change !== 0)) return changes;
    await sleep(pauseMs);
  }
}

/**
 * Resolves to the function that reads what an idle connection has kept since this call. That
 * tells nothing while the connection runs a statement, or once it has closed.
 *
 * @param reader another session on that node
 */
export async function watchSession(
  reader: Session,
  connection: string,
): Promise<() => Promise<Accounting | undefined>> {
  const sql = `SELECT mem, disk FROM information_schema.processlist WHERE id = ${connection} AND info IS NULL`;
  const read = (): Promise<Figures | undefined> => figuresOf(reader, sql);
  const before = await read();
  return async () => {
    const changes = before && (await lastingChanges(before, read));
    const [keptMemoryBytes = 0, keptDiskBytes = 0] = changes ?? [];
    return changes && { keptMemoryBytes, keptDiskBytes };
  };
}

const SERVER_DISK_USAGE = 'SELECT disk_usage FROM information_schema.memory_usage';

/** The bytes that count against `tmp-storage-quota`, once they are back at `expectedBytes` or stay. */
export async function serverDiskBytes(
  reader: Session,
  expectedBytes: number,
): Promise<number | undefined> {
  const read = (): Promise<Figures | undefined> => figuresOf(reader, SERVER_DISK_USAGE);
  const [change] = (await lastingChanges([expectedBytes], read)) ?? [];
  return change === undefined ? undefined : expectedBytes + change;
}
