/**
 * Finds the evidence of a TiDB server: by itself if Wavetank has started it, or as the user says.
 */
import { existsSync } from 'node:fs';
import { resolve } from 'node:path';
import { cached } from '../../../../base/cached.ts';
import { UsageError } from '../../../../base/usage-error.ts';
import type { Session } from '../../../../cluster/shared/session.ts';
import { hostAndPort } from '../../../../runner/settings/address.ts';
import type { NamedEvidence } from '../../../../runner/settings/options.ts';
import { EVIDENCE_SETTINGS } from '../../../../runner/settings/setting-groups.ts';
import { SETTINGS } from '../../../../runner/settings/settings.ts';
import {
  inSession,
  isServerFailure,
  rowsOrNone,
  variableOf,
} from '../../connect/server-queries.ts';
import type { LogPositions } from '../../logs/log-positions.ts';
import { LogWatch } from '../../logs/log-watch.ts';
import type { OwnServer } from '../../start/servers.ts';
import type { EvidenceSources } from './evidence-sources.ts';
import { SpillWatch } from './spill-watch.ts';
import { StatusPort } from './status-port.ts';

/** Throws a `UsageError` unless each list has one entry for each server. */
export function assertOneForEach(named: NamedEvidence, servers: number): void {
  const wrong = EVIDENCE_SETTINGS.find((name) => (named[name]?.length ?? servers) !== servers);
  if (wrong === undefined) return;
  throw new UsageError(
    `--${SETTINGS[wrong].flag}: give one for each of the targets, in their order`,
  );
}

/** A value of the server's configuration; undefined if it hides that. */
export function configured(config: string, key: string): string | undefined {
  return new RegExp(`"${key}": ?"?([^",\\n]+)`).exec(config)?.[1];
}

export interface EvidenceRequest {
  connect(): Promise<Session>;
  readonly own?: OwnServer | undefined;
  readonly named: NamedEvidence;
  /** The server's position in each list of `named`. */
  readonly index: number;
  readonly positions?: LogPositions | undefined;
}

/** Throws a `UsageError` for a file, folder or address that is not the server's. */
export async function openEvidence({
  connect,
  own,
  named,
  index,
  positions,
}: EvidenceRequest): Promise<EvidenceSources> {
  const config = await inSession(connect(), (session) => variableOf(session, 'tidb_config'));
  const tmpStoragePath = configured(config, 'tmp-storage-path');
  if (own !== undefined) return evidenceOfOwn(own, config, tmpStoragePath);
  const [log, folder, address] = EVIDENCE_SETTINGS.map((name) => named[name]?.[index]);
  const status = address === undefined ? undefined : statusPortAt(address);
  await status?.assertBelongsTo(tmpStoragePath);
  const watches = positions?.files ?? new Map<string, LogWatch>();
  const watch = log === undefined ? undefined : cached(watches, log, () => new LogWatch(log));
  watch?.log.forgetGap();
  return {
    log: watch?.log,
    watch,
    spills: folder === undefined ? undefined : new SpillWatch(folder),
    status,
    tmpStoragePath,
    othersMayBeSpilling: () => othersMayBeSpilling(connect),
  };
}

function statusPortAt(text: string): StatusPort {
  const address = text.replace(/^http:\/\/|\/$/g, '');
  if (hostAndPort(address) !== undefined && !/[/@?#]/.test(address)) return new StatusPort(address);
  throw new UsageError('--status-address: expected a host and its port, such as 127.0.0.1:10080');
}

function evidenceOfOwn(
  { folder, log, statusPort }: OwnServer,
  config: string,
  tmpStoragePath: string | undefined,
): EvidenceSources {
  const name = configured(config, 'filename');
  const file = name && resolve(folder, name);
  // A file outside its folder may have the entries of earlier servers.
  if (file && existsSync(file)) log.follow(file, file.startsWith(folder) ? 0 : undefined);
  const storage = tmpStoragePath && resolve(folder, tmpStoragePath);
  const port = configured(config, 'report-status') === 'true' ? statusPort : undefined;
  return {
    log,
    spills: storage && existsSync(storage) ? new SpillWatch(storage) : undefined,
    status: port === undefined ? undefined : new StatusPort(`127.0.0.1:${port}`),
    tmpStoragePath: storage,
    othersMayBeSpilling: async () => false,
  };
}

/**
 * The process list has the sessions of other users only with the PROCESS privilege. A statement
 * that hangs in one of Wavetank's databases creates no more files.
 */
async function othersMayBeSpilling(connect: () => Promise<Session>): Promise<boolean> {
  const sql = `SELECT 1 FROM information_schema.processlist WHERE disk > 0 AND info NOT LIKE '/* wavetank quota %'
       AND NOT IFNULL(db = DATABASE() OR (db LIKE 'wavetank%' AND time > 10), FALSE)`;
  try {
    return (await inSession(connect(), (session) => rowsOrNone(session, sql))).length > 0;
  } catch (error) {
    if (isServerFailure(error)) return true;
    throw error;
  }
}
