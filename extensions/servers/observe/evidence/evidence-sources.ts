/** The sources of evidence on a server, and what a result says about each of them. */
import { formatFlags } from '../../../../base/format-command.ts';
import type { EvidenceSource, Sources } from '../../../../checker/contract/contract-checker.ts';
import type { LogWatch } from '../../logs/log-watch.ts';
import type { ServerLog } from '../../logs/server-log.ts';
import type { SpillWatch } from './spill-watch.ts';
import type { StatusPort } from './status-port.ts';

/** The places where a server shows what its statements did. */
export interface EvidenceSources {
  readonly log: ServerLog | undefined;
  /** Present only for a log that the user has named. */
  readonly watch?: LogWatch | undefined;
  readonly spills: SpillWatch | undefined;
  readonly status: Pick<StatusPort, 'goroutines' | 'heap' | 'address'> | undefined;
  /** The server's own name for its temporary storage. */
  readonly tmpStoragePath: string | undefined;
  /** Whether a statement of somebody else may have files there. */
  othersMayBeSpilling(): Promise<boolean>;
}

/** What the run has shown of those sources. */
interface Seen {
  readonly lateLogs: readonly ServerLog[];
  readonly caveats: { readonly tmpStorage?: string; readonly statusPort?: string };
  readonly hasDump: boolean;
  /** Whether a statement is known to have written a temporary file. */
  readonly hasSpilled: boolean;
}

export function describeSources(evidence: EvidenceSources, seen: Seen): Sources {
  const { log, watch, status } = evidence;
  const ofLog = watch && !log?.gap ? watch.source : log && sourceOf(log.gap);
  const silence = seen.hasDump ? undefined : `${status?.address} gave no goroutine dump`;
  return {
    log: ofLog ?? { state: 'not given', remark: whyNoLog(seen) },
    tmpStorage: tmpStorageSource(evidence, seen),
    statusPort: status
      ? sourceOf(silence ?? seen.caveats.statusPort)
      : {
          state: 'not given',
          remark: "add --status-address with the host and port of the server's status port",
        },
  };
}

function whyNoLog({ lateLogs }: Seen): string {
  if (lateLogs.length === 0) return "add --log with the server's tidb.log";
  const nodes = lateLogs.map(({ node }) => node).join(', ');
  return `the output of ${nodes} contained no entry of TiDB's log during the run`;
}

function tmpStorageSource(
  evidence: EvidenceSources,
  { caveats, hasSpilled }: Seen,
): EvidenceSource {
  const { spills, tmpStoragePath } = evidence;
  if (spills === undefined) {
    const flag = tmpStoragePath
      ? formatFlags({ 'tmp-storage-path': tmpStoragePath })
      : '--tmp-storage-path';
    return { state: 'not given', remark: `run this on the server's machine, with ${flag}` };
  }
  if (spills.gap !== undefined) return sourceOf(spills.gap);
  if (spills.belongsTo(tmpStoragePath)) return sourceOf(caveats.tmpStorage);
  if (!hasSpilled)
    return { state: 'not given', remark: 'no execution was seen to write a temporary file' };
  return sourceOf(`no spill changed ${spills.folder}: is it the tmp-storage-path of this server?`);
}

function sourceOf(caveat: string | undefined): EvidenceSource {
  return caveat === undefined ? { state: 'examined' } : { state: 'doubtful', remark: caveat };
}
