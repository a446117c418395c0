import { expect, test } from 'vitest';
import type { Case } from '../../cases/case.ts';
import type { CheckResult } from '../../checker/checker.ts';
import { SqlError } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { withEmbeddedStoreNote } from './embedded-store.ts';
import { readServerVersion } from './server-info.ts';

/** The formats are those of real servers. */
function tidb(version: string, configuration?: string): Session {
  const values: Record<string, string | undefined> = {
    'SELECT VERSION()': '8.0.11-TiDB-v8.5.0',
    'SELECT tidb_version()': `Race Enabled: false\nCheck Table Before Drop: false${version}`,
    'SELECT @@tidb_config': configuration,
  };
  const execute = async (sql: string) => {
    if (values[sql] === undefined) throw new SqlError(1227, 'Access denied');
    return { rows: [[values[sql]]] };
  };
  return { execute } as unknown as Session;
}

test.each([
  [tidb('\nStore: unistore'), true],
  [tidb('\nStore: tikv'), false],
  [tidb('', '{\n\t"store": "unistore",\n\t"stores-refresh-interval": 60\n}'), true],
  [tidb(''), false],
])(
  'the embedded store is recognised by the version or the configuration (%#)',
  async (session, is) => {
    expect((await readServerVersion(session)).hasEmbeddedStore).toBe(is);
  },
);

test('only the known symptom mentions the embedded store, and it stays invalid', () => {
  const checks = ['ledger.causality-unique', 'ledger.acked-present'].map(
    (name): CheckResult => ({
      name,
      verdict: 'invalid',
      cause: 'wrong',
      ops: [],
      examined: 1,
      unit: 'row',
    }),
  );
  const ledger = { checker: () => ({ conclude: () => checks }) } as unknown as Case;
  expect(withEmbeddedStoreNote(ledger).checker().conclude()).toMatchObject([
    { verdict: 'invalid', cause: expect.stringMatching(/^wrong \(a known cause: .*unistore/) },
    { verdict: 'invalid', cause: 'wrong' },
  ]);
});
