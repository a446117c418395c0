import { expect, test } from 'vitest';
import type { ContractFinding } from '../../../checker/contract/finding.ts';
import { withParts } from '../../../testing/samples/with-parts.ts';
import { shrinkNewFindings } from './shrink-new-findings.ts';

const sql = 'SELECT VAR_POP(a) FROM t GROUP BY b';

test.each([
  ['memory', 'HashAgg', true],
  ['ledger', 'HashAgg', false],
  ['ledger', 'Sort', true],
])(
  'only a search reduces a known defect: %s, missing rows in %s',
  async (name, operator, isReduced) => {
    const facts: Partial<ContractFinding> = {
      signature: `wrong result: missing rows in ${operator}`,
      kind: 'wrong result',
      sql,
      scenario: { setup: [], settings: [], past: [], sql, quotaBytes: 1 },
    };
    const said: string[] = [];
    const control = { say: (line: string) => said.push(line), stopping: () => false };
    await shrinkNewFindings([withParts(facts as ContractFinding)], { case: name }, control);
    expect(said.some((line) => line.startsWith('reducing'))).toBe(isReduced);
  },
);
