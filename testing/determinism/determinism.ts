/**
 * One short ledger run with kills, for comparing traces within a process and between Node and a
 * browser. A test bundles it, so nothing that it imports may need Node.
 */
import { SECOND_US } from '../../base/time-units.ts';
import { messageDrain } from '../../runner/simulation/page-worker.ts';
import { runInMemory } from '../runs/run-in-memory.ts';

/** Long enough for kills, short enough for a browser that simulates it in a test. */
const RUN_TIME_US = 20 * SECOND_US;

/** Result of a run: equal for equal seeds, on every platform. */
export interface ShortRun {
  /** Hash over every event of the run. */
  readonly hash: string;
  readonly events: number;
  /** Operations of clients. */
  readonly operations: number;
  /** Faults injected. */
  readonly faults: number;
  readonly simulatedUs: number;
}

/**
 * Runs the ledger from `seed`. `drain` lets user code run until it waits for the cluster again; the
 * default works in a browser.
 */
export async function shortLedger(seed: string, drain = messageDrain()): Promise<ShortRun> {
  const settings = {
    seed,
    runTimeUs: RUN_TIME_US,
    // Few enough for transfers to conflict at the preset's rate.
    accounts: 100,
    nemeses: ['random_kill'],
  } as const;
  const { result, ops } = await runInMemory(settings, drain);
  const { hash, events, faults, simulatedUs } = result;
  return { hash, events, operations: ops.length, faults: faults.length, simulatedUs };
}
