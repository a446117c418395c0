import { expect, test } from 'vitest';
import { SchemaLog } from '../../../checker/schema-changes.ts';
import { ScriptedDatabase } from '../../../testing/runs/scripted-database.ts';
import type { CaseContext } from '../case.ts';
import { AlteredTable } from './altered-table.ts';

test.each([
  ['1105 the reply has no header', undefined, 'invalid'],
  ['1105 the reply has no header', 'kill pd-0', 'invalid'],
  ['8210 Invalid index state: none', 'kill pd-0', 'invalid'],
  ['1105 etcdserver: leader changed', undefined, 'invalid'],
  ['1105 etcdserver: leader changed', 'kill pd-0', 'valid'],
  ['8200 Unsupported modify column: table is partition table', undefined, 'valid'],
  ['8214 Cancelled DDL job', undefined, 'valid'],
  ['1142 ALTER command denied', undefined, 'valid'],
])('a change that ends in "%s" beside the fault %s is %s', async (error, fault, verdict) => {
  const ctx: CaseContext = {
    ...new ScriptedDatabase(() => []).context,
    excuseFor: (symptom) => (fault ? { symptom, fault } : undefined),
  };
  const log = new SchemaLog();
  const table = new AlteredTable(ctx, 't', log, async () => ({ error, hasLostAttempt: false }));
  await table.alter([['ADD INDEX i (a)', 'index i', '(a)']]);
  const check = log.results().find(({ name }) => name === 'schema.no-internal-error');
  expect(check?.verdict).toBe(verdict);
});
