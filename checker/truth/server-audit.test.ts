import { expect, test } from 'vitest';
import { runChecks } from '../check.ts';
import { SERVER_AUDIT_CHECKS } from './server-audit.ts';

test('the audit has not examined a table or a replica that it could not read', () => {
  const unread = [{ table: 't', error: '9005 Region is unavailable' }];
  const stores = ['tikv-0', 'tikv-1'].map((store) => ({ store, regions: 3, checksums: new Map() }));
  const audit = { atUs: 0, scans: unread, indexChecks: unread, stores };
  for (const result of runChecks(SERVER_AUDIT_CHECKS, audit))
    expect(result).toMatchObject({ verdict: 'unknown', examined: 0 });
});
