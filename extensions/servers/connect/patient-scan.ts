/**
 * ADMIN CHECK and ADMIN CHECKSUM take as long as the machine requires, and respond only
 * at their end. So after the heal they have no time limit, as long as the stores report reads.
 */

import { SECOND_US } from '../../../base/time-units.ts';
import { span } from '../../../base/virtual-time.ts';
import { STATEMENT_LIMIT_US } from '../../../cases/shared/pressure/case-query.ts';
import { NO_RESPONSE } from '../../../checker/errors/symptoms.ts';
import { ConnectionLost } from '../../../cluster/shared/errors.ts';

export const SCANS_TABLE = /^ADMIN CHECK/;

const POLL_US = 15 * SECOND_US;

export interface ScanProgress {
  /** A text that changes while the tables are being read; undefined if PD does not respond. */
  readFlow(): Promise<string | undefined>;
  nowUs(): number;
  sleep(us: number): Promise<void>;
  say(text: string): void;
}

/** Rejects like a statement that has timed out once the scan has made no progress for that long. */
export async function whileProgressing<T>(
  sql: string,
  scan: Promise<T>,
  watch: ScanProgress,
): Promise<T> {
  const fromUs = watch.nowUs();
  const ended = Promise.allSettled([scan]);
  let progressUs = fromUs;
  let flow = await watch.readFlow();
  while ((await Promise.race([ended, watch.sleep(POLL_US)])) === undefined) {
    const latest = (await watch.readFlow()) ?? flow;
    const nowUs = watch.nowUs();
    if (latest !== flow) progressUs = nowUs;
    flow = latest;
    if (nowUs - progressUs >= STATEMENT_LIMIT_US) throw new ConnectionLost(NO_RESPONSE);
    const state =
      progressUs === nowUs ? 'still reading' : `no reads for ${span(nowUs - progressUs)}`;
    watch.say(`${sql}: ${span(nowUs - fromUs)}, ${state}`);
  }
  return scan;
}
