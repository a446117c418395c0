import { counted } from '../../../base/counted.ts';
import { formatSize } from '../../../base/size.ts';
import type { NamedValues, NodeKill } from '../../../cluster/checks/memory/node-events.ts';
import type { NodeProblem } from './node-problem.ts';

/** Source: TiDB `util/servermemorylimit`, `memoryOpsHistoryManager`. */
const HISTORY_LENGTH = 50;

/** Compares the two usage tables of one process with the kills in its log. */
export class UsageTables {
  /** Undefined until the first reading of a process that was running before the run. */
  private total: number | undefined;
  private highestHeap = 0;
  private readonly latest: NodeKill[] = [];

  constructor(isSeenFromStart: boolean) {
    this.total = isSeenFromStart ? 0 : undefined;
  }

  killed(kill: NodeKill): void {
    if (this.total !== undefined) this.total++;
    this.highestHeap = Math.max(this.highestHeap, kill.heap);
    if (this.latest.push(kill) > HISTORY_LENGTH) this.latest.shift();
  }

  usageProblem({
    SESSION_KILL_TOTAL: total,
    MEMORY_MAX_USED: peak,
  }: NamedValues): NodeProblem | undefined {
    this.total ??= Number(total);
    if (Number(total) !== this.total) {
      const observed = `MEMORY_USAGE had a SESSION_KILL_TOTAL of ${total} after ${counted(this.total, 'kill')}`;
      return { observed, expected: `a SESSION_KILL_TOTAL of ${this.total}` };
    }
    if (Number(peak) >= this.highestHeap) return undefined;
    return {
      observed: `MEMORY_USAGE had a MEMORY_MAX_USED of ${formatSize(Number(peak))}, below the heap at a kill`,
      expected: `at least ${formatSize(this.highestHeap)}`,
    };
  }

  historyProblem(rows: readonly NamedValues[]): NodeProblem | undefined {
    const { latest, total = 0 } = this;
    const length = Math.min(total, HISTORY_LENGTH);
    if (rows.length !== length) {
      const observed = `MEMORY_USAGE_OPS_HISTORY had ${counted(rows.length, 'row')} after ${counted(total, 'kill')}`;
      return { observed, expected: counted(length, 'row') };
    }
    for (const [i, { connection, heap, limit }] of latest.entries()) {
      const { PROCESSID, MEMORY_CURRENT, MEMORY_LIMIT } = rows[length - latest.length + i] ?? {};
      const [listed, logged] = [
        describe(PROCESSID, MEMORY_CURRENT, MEMORY_LIMIT),
        describe(connection, heap, limit),
      ];
      if (listed !== logged)
        return { observed: `MEMORY_USAGE_OPS_HISTORY listed ${listed}`, expected: logged };
    }
    return undefined;
  }
}

function describe(connection: unknown, heap: unknown, limit: unknown): string {
  return `a kill of connection ${connection} at ${heap} of ${limit} bytes`;
}
