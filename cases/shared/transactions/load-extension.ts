import type { CaseClient } from '../client/case-client.ts';

/** With fewer successes, a workload may not even have attempted each kind of operation. */
const MIN_SUCCESSES = 10;
/** An operation that fails this often without faults would never succeed. */
const MAX_ATTEMPTS = 200;

/**
 * An outage can outlast the load, and leave the checks nothing to examine. The load then continues
 * after the heal, until every kind of operation that was attempted has succeeded.
 */
export class LoadExtension {
  private readonly hasSucceeded = new Map<string, boolean>();
  private successes = 0;

  /** Counts an operation of any phase. */
  add(f: string, succeeded: boolean): void {
    if (succeeded) this.successes++;
    if (this.hasSucceeded.get(f) !== true) this.hasSucceeded.set(f, succeeded);
  }

  private get isNeeded(): boolean {
    return this.successes < MIN_SUCCESSES || [...this.hasSucceeded.values()].includes(false);
  }

  /** Runs the clients for as long as it is needed. Resolves within `boundUs`. */
  async run(clients: readonly CaseClient[], boundUs: number): Promise<void> {
    const ctx = clients[0]?.client.ctx;
    if (ctx === undefined || !this.isNeeded) return;
    const untilUs = ctx.nowUs() + boundUs;
    let attempts = 0;
    const work = async (client: CaseClient): Promise<void> => {
      while (this.isNeeded && ctx.nowUs() < untilUs && !ctx.stopping()) {
        if (attempts++ >= MAX_ATTEMPTS) return;
        await client.attempt(untilUs);
      }
    };
    await Promise.race([Promise.all(clients.map(work)), ctx.sleepUs(boundUs)]);
    for (const client of clients) client.abandon();
  }
}
