/** What the trackers of a real TiDB hold between statements. */
import { setTimeout as sleep } from 'node:timers/promises';
import { listsSessionTrackers } from '../../../../base/releases.ts';
import { ignoreFailure } from '../../../../cases/shared/responses.ts';
import type { Accounting } from '../../../../checker/contract/execution.ts';
import type { Datum } from '../../../../cluster/shared/datum.ts';
import type { Session } from '../../../../cluster/shared/session.ts';

/** Workers may release their bytes after the response, so a difference counts only if it stays. */
const SETTLING_PAUSES_MS = [10, 40, 200, 750];

/** A connection is listed as idle only some time after it has sent its response. */
const IDLE_DELAY_MS = 20;

type Figures = readonly number[];

/** The columns are unsigned, so a tracker below zero shows as a huge number. */
function signed(value: Datum): number {
  return Number(BigInt.asIntN(64, BigInt(String(value))));
}

/** Undefined if the query fails, as on a release without those columns, or has no figures. */
async function figuresOf(session: Session, sql: string): Promise<Figures | undefined> {
  const result = await session.execute(sql).catch(ignoreFailure);
  const row = result?.rows[0];
  return row?.includes(null) ? undefined : row?.map(signed);
}

/** What a tracker has kept. It may release what earlier statements have left, but no more. */
function keptOf(now: number, before: number): number {
  return now < 0 ? Math.min(0, now - Math.min(0, before)) : Math.max(0, now - Math.max(0, before));
}

/**
 * The memory of an idle session falls only when TiDB releases the write buffer of its previous
 * transaction, which it does as a whole. So whatever remains after a fall has been kept.
 */
function keptBySession(now: number, before: number): number {
  return keptOf(now, now > 0 && now < before ? 0 : before);
}

/** What has been kept since `before`, once that has vanished or has outlasted all pauses. */
async function keptSince(
  before: Figures,
  read: () => Promise<Figures | undefined>,
  rules = [keptOf],
  isSettled = false,
): Promise<Figures | undefined> {
  const pausesMs = isSettled ? [] : [...SETTLING_PAUSES_MS];
  for (;;) {
    const kept = (await read())?.map((now, at) => (rules[at] ?? keptOf)(now, before[at] ?? 0));
    const pauseMs = pausesMs.shift();
    if (pauseMs === undefined || !kept?.some((bytes) => bytes !== 0)) return kept;
    await sleep(pauseMs);
  }
}

/**
 * Resolves to the function that reads what an idle connection has kept since this call. That
 * tells nothing while the connection runs a statement, or once it has closed.
 *
 * @param reader another session on that node
 * @param version that of the node
 */
export async function watchSession(
  reader: Session,
  connection: string,
  version?: string,
): Promise<() => Promise<Accounting | undefined>> {
  if (!listsSessionTrackers(version)) return async () => undefined;
  const sql = `SELECT mem, disk FROM information_schema.processlist WHERE id = ${connection} AND info IS NULL`;
  const readOnce = (): Promise<Figures | undefined> => figuresOf(reader, sql);
  const read = async (): Promise<Figures | undefined> =>
    (await readOnce()) ?? sleep(IDLE_DELAY_MS).then(readOnce);
  const before = await read();
  return async () => {
    const kept = before && (await keptSince(before, read, [keptBySession, keptOf]));
    const [keptMemoryBytes = 0, keptDiskBytes = 0] = kept ?? [];
    return kept && { keptMemoryBytes, keptDiskBytes };
  };
}

const SERVER_DISK_USAGE = 'SELECT disk_usage FROM information_schema.memory_usage';

/** Follows the bytes that count against `tmp-storage-quota` while no statement runs. */
export class ServerDiskUsage {
  private bytes = 0;

  /**
   * What the server has kept since the last call; undefined if it does not tell.
   *
   * @param isSettled whether no worker can release bytes any more, so that one reading decides
   */
  async kept(reader: Session, isSettled = false): Promise<number | undefined> {
    const before = this.bytes;
    const [kept] =
      (await keptSince(
        [before],
        async () => {
          const figures = await figuresOf(reader, SERVER_DISK_USAGE);
          this.bytes = figures?.[0] ?? before;
          return figures;
        },
        [keptOf],
        isSettled,
      )) ?? [];
    return kept;
  }
}
