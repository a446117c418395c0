import { state } from '../figures/state.ts';
import type { RunCheck } from './run-check.ts';

export type WorkloadCounters = {
  /** Successful operations. */
  readonly operations: number;
};

/** The work of every case but the ledger, which has the row `money`. */
export const WORKLOAD: RunCheck<WorkloadCounters> = {
  name: 'workload',
  start: () => ({
    count: ({ ledger, operations }) => (ledger ? undefined : { operations: operations.ok }),
  }),
  describe: (workload) => ({ row: { lines: [state('operations', { workload })] } }),
};
