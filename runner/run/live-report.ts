import type { RunReport } from '../../reports/model/run-report.ts';
import type { PhasesResult, RunState } from '../phases/input-and-result.ts';
import { pageOf } from '../report/render.ts';
import { FILES, type RunFolder } from '../store/run-folder.ts';
import { isInUse, StoreError } from '../store/store-error.ts';
import { positionOf, TimeLeft } from './time-left.ts';

/** A run that ends sooner needs no report but its last; wall ms. */
const FIRST_MS = 2000;
/** The interval between reports grows with the run, from the page's reload interval; wall ms. */
const INTERVAL = { leastMs: 5000, ofElapsed: 0.5, mostMs: 30_000 };

/** Rewrites the report while a run goes on, so that `wavetank report` can open it. */
export class LiveReport {
  private readonly beganMs = performance.now();
  private dueMs = this.beganMs + FIRST_MS;
  private violations = 0;
  private readonly timeLeft: TimeLeft;

  constructor(
    private readonly folder: RunFolder,
    private readonly compose: (result: PhasesResult) => Promise<RunReport>,
    private readonly warn: (text: string) => void,
    /** If false, only violations are saved. */
    private readonly isPeriodic: boolean,
    wallLimitMs?: number,
  ) {
    this.timeLeft = new TimeLeft(this.beganMs, wallLimitMs);
  }

  lacksViolationOf(state: RunState): boolean {
    return state.violations.length > this.violations;
  }

  /** A new violation is saved at once, so that it survives a kill. */
  updateIfDue(state: RunState): Promise<void> | undefined {
    this.timeLeft.observe(state, performance.now());
    const isDue = this.isPeriodic && performance.now() >= this.dueMs;
    if (!isDue && !this.lacksViolationOf(state)) return undefined;
    this.violations = state.violations.length;
    return this.update(state);
  }

  private async update(state: RunState): Promise<void> {
    try {
      const progress = [positionOf(state), ...this.timeLeft.describe(state, performance.now())];
      // Without options the page leaves out the simulator, which is most of its size.
      const { options: _, ...composed } = await this.compose(state.resultSoFar());
      const running = { updatedAt: new Date().toISOString(), progress: progress.join(', ') };
      const report = { ...composed, running };
      this.folder.writeReport(report);
      this.folder.write(FILES.html, pageOf(this.folder, report));
      this.scheduleNext();
    } catch (error) {
      if (error instanceof StoreError && isInUse(error.cause)) return this.scheduleNext();
      // Hours of testing must not end because of a page.
      this.dueMs = Number.POSITIVE_INFINITY;
      this.warn(`warning: the report is not updated until the run ends: ${String(error)}`);
    }
  }

  private scheduleNext(): void {
    const ms = performance.now();
    const { leastMs, ofElapsed, mostMs } = INTERVAL;
    this.dueMs = ms + Math.min(mostMs, Math.max(leastMs, ofElapsed * (ms - this.beganMs)));
  }
}
