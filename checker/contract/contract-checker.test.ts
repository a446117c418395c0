import { expect, test } from 'vitest';
import { ContractChecker } from './contract-checker.ts';
import type { ExecutionRecord } from './execution.ts';

test.each<[string, Partial<ExecutionRecord>, RegExp]>([
  ['TiDB v6.1.0', {}, /^PROCESSLIST shows .* only from v6.4$/],
  ['TiDB v8.5.3', { hasWriteBuffer: true }, /^a transaction keeps /],
  ['TiDB v8.5.3', {}, /could not be read from PROCESSLIST$/],
])('on %s, an audit that did not run after %o gives its true reason', (version, facts, reason) => {
  const checker = new ContractChecker({ version });
  checker.add({ sql: '', quotaBytes: 1, ending: 'completed', accounting: {}, ...facts }, 0);
  expect(checker.results().find(({ name }) => name === 'quota.audit')?.note).toMatch(reason);
});
