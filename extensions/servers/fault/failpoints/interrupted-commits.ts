import parseDuration from 'parse-duration';
import type { FaultPointName } from '../../../../cluster/shared/fault-points.ts';
import type { InterruptedCommits } from '../../../../reports/model/real-cluster.ts';

/** A line is read up to this long after it was written. */
const LOG_LAG_MS = 200;

export function startTsIn(line: string): string | undefined {
  return /(?:txnStartTS=|start_version:)(\d+)/.exec(line)?.[1];
}

/** Counts the transactions of clients whose commit a fault point has interrupted, each once. */
export class InterruptionCounter {
  private readonly lostResponse = new Set<string>();
  private readonly killed = new Set<string>();
  private held: { readonly node: string; readonly startTs: string; readonly untilMs: number }[] =
    [];

  get counts(): InterruptedCommits {
    return { lostResponse: this.lostResponse.size, killed: this.killed.size };
  }

  /** @param line in which TiDB has logged the firing */
  fired(point: FaultPointName, node: string, line: string, nowMs: number): void {
    const startTs = startTsIn(line);
    if (startTs === undefined) return;
    if (point === 'txn.commit.delay') {
      const delayMs = parseDuration(/\[duration=([^\]]+)/.exec(line)?.[1] ?? '') ?? 0;
      this.held = this.held.filter(({ untilMs }) => untilMs > nowMs);
      this.held.push({ node, startTs, untilMs: nowMs + delayMs - LOG_LAG_MS });
    }
    const isLost = point === 'txn.prewrite.lose-response' || point === 'txn.commit.lose-response';
    // Old releases name no source.
    const isOfClient =
      !line.includes('request_source:') || /request_source:\\?"\w*external/.test(line);
    if (isLost && isOfClient) this.lostResponse.add(startTs);
  }

  nodeKilled(name: string, nowMs: number): void {
    for (const { node, startTs, untilMs } of this.held) {
      if (node !== name || untilMs <= nowMs) continue;
      this.killed.add(startTs);
      this.lostResponse.delete(startTs);
    }
  }
}
