import { setTimeout as sleep } from 'node:timers/promises';

const RETRY_MS = 1000;

/**
 * Repeats a request to PD until it succeeds or the fault ends: PD may have no leader for a while.
 */
export class RetriedRequest {
  hasSucceeded = false;
  isPending = false;
  error = '';
  private isCancelled = false;

  constructor(private readonly request: () => Promise<void>) {}

  async start(): Promise<void> {
    while (!this.hasSucceeded && !this.isCancelled) {
      await this.attempt();
      if (!this.hasSucceeded) await sleep(RETRY_MS, undefined, { ref: false });
    }
  }

  cancel(): void {
    this.isCancelled = true;
  }

  async attempt(): Promise<void> {
    if (this.isPending) return;
    this.isPending = true;
    try {
      await this.request();
      this.hasSucceeded = true;
      this.error = '';
    } catch (error) {
      this.error = (error as Error).message;
    }
    this.isPending = false;
  }
}
