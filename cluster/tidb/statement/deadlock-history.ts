import type { TidbNode } from '../node.ts';
import type { DeadlockWaits } from '../txn/client.ts';

/** A circle of transactions that a statement of the node has ended in. */
export interface Deadlock {
  readonly id: number;
  readonly atUs: number;
  /** Each with what the waiting transaction was running, if its node is there. */
  readonly waits: readonly (DeadlockWaits[number] & { readonly sql: string | undefined })[];
}

/** `pessimistic-txn.deadlock-history-capacity`. */
const CAPACITY = 10;

/** The last deadlocks of a node. Source: TiDB `util/deadlockhistory`. */
export class DeadlockHistory {
  readonly all: Deadlock[] = [];
  private lastId = 0;

  constructor(private readonly node: TidbNode) {}

  add(waits: DeadlockWaits): void {
    const { process, shared } = this.node.parts;
    const withSql = waits.map((wait) => ({ ...wait, sql: runningIn(shared, wait.waiter) }));
    this.all.push({ id: ++this.lastId, atUs: process.world.nowUs, waits: withSql });
    if (this.all.length > CAPACITY) this.all.shift();
  }
}

/** The statement that a transaction of any node is running; undefined if none. */
export function runningIn(
  { instances }: TidbNode['parts']['shared'],
  startTs: number,
): string | undefined {
  for (const { sessions } of instances.values()) {
    for (const { txn, running } of sessions.values()) {
      if (txn.current?.startTs === startTs) return running;
    }
  }
  return undefined;
}
