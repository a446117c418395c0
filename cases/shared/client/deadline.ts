import type { CaseContext } from '../case.ts';

type Clock = Pick<CaseContext, 'nowUs' | 'sleepUs'>;

/**
 * The end of the safety phase, which the runner can bring forward. Clients sleep through it, so
 * that none is still asleep when it has to prove its progress.
 */
export class Deadline {
  private readonly sleepers = new Set<() => void>();

  /** @param atUs virtual time, µs */
  constructor(
    private readonly clock: Clock,
    public atUs: number,
  ) {}

  get hasPassed(): boolean {
    return this.clock.nowUs() >= this.atUs;
  }

  /** Resolves after `us` µs, or at the deadline if that is sooner. */
  sleep(us: number): Promise<void> {
    const { clock, sleepers } = this;
    return new Promise((wake) => {
      sleepers.add(wake);
      void clock.sleepUs(Math.min(us, this.atUs - clock.nowUs())).then(() => {
        sleepers.delete(wake);
        wake();
      });
    });
  }

  /** Resolves at the deadline. */
  reached(): Promise<void> {
    return this.sleep(Number.POSITIVE_INFINITY);
  }

  /** Moves the deadline to the present. Sleepers wake in an event, as they always do. */
  expire(): void {
    this.atUs = this.clock.nowUs();
    void this.clock.sleepUs(0).then(() => {
      for (const wake of this.sleepers) wake();
      this.sleepers.clear();
    });
  }
}
