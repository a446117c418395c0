/** Judges the probes of `cases/memory/probes/`, whose cancellations can be known to be wrong. */
import { formatSize } from '../../base/size.ts';
import { quotaOutcomeOf } from './degradation.ts';
import { type ExecutionRecord, wroteToDisk } from './execution.ts';
import type { ContractViolation } from './finding.ts';

const FACTS = { kind: 'wrong error', rule: 'quota.clean-cancel' } as const;

export const WRONG_VICTIM = 'the server limit cancelled a smaller statement';

export function needlessCancellation(record: ExecutionRecord): ContractViolation | undefined {
  const { scenario, sparedBytes, memoryBytes } = record;
  if (memoryBytes === undefined) return undefined;
  if (sparedBytes !== undefined) {
    return {
      ...FACTS,
      symptom: WRONG_VICTIM,
      expected: 'tidb_server_memory_limit first cancels the statement that holds most',
      observed: `the server first cancelled a statement with ${formatSize(memoryBytes)}, while another held ${formatSize(sparedBytes)}`,
    };
  }
  const operator = scenario?.mustSpill;
  if (operator === undefined || quotaOutcomeOf(record) !== 'cancelled' || wroteToDisk(record))
    return undefined;
  return {
    ...FACTS,
    symptom: 'cancelled without a spill',
    suspects: [operator],
    expected: `${operator} spills before its statement is cancelled`,
    observed: `the statement was cancelled without a spill, although ${operator} held most of its memory`,
  };
}
