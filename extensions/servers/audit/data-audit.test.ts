import { expect, test } from 'vitest';
import { runChecks } from '../../../checker/check.ts';
import { refusedResolutionIn, SERVER_AUDIT_CHECKS } from '../../../checker/truth/server-audit.ts';
import { SqlError } from '../../../cluster/shared/errors.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import { DataAudit } from './data-audit.ts';

const STORES = [1, 2, 3];

interface Defect {
  /** The store whose replica lacks a key. */
  readonly lacksKey?: number;
  readonly cannotLead?: number;
  readonly crashed?: string;
  readonly busyUntilUs?: number;
  readonly hasOperator?: true;
  readonly fails?: readonly [statement: string, code: number, times: number];
}

/** Audits one table in one region. Returns the checks that are not valid. */
async function audited(defect: Defect): Promise<string[]> {
  const { lacksKey, cannotLead, busyUntilUs = Infinity, fails = ['', 0, 0] } = defect;
  let [leader, nowUs, failures] = [1, 0, 0];
  let { hasOperator = false }: { hasOperator?: boolean } = defect;
  const execute = async (sql: string): Promise<object> => {
    if (sql.startsWith(fails[0]) && failures++ < fails[2]) throw new SqlError(fails[1], 'failed');
    return {
      rows: [sql.startsWith('SELECT') ? ['t', 120] : ['db', 't', 7, leader === lacksKey ? 9 : 10]],
    };
  };
  const audit = await new DataAudit({
    pd: {
      configure: async () => {},
      stores: async () => STORES.map((id) => ({ id, state_name: 'Up', address: `tikv-${id}` })),
      regionsIn: async () => [
        { id: 2, leader: { store_id: leader }, peers: STORES.map((id) => ({ store_id: id })) },
      ],
      async removeOperator() {
        if (!hasOperator) throw new Error('operator not found');
        hasOperator = false;
      },
      async moveLeader(_region: number, to: number) {
        if (hasOperator) throw new Error('failed to add operator, maybe already have one');
        if (to === cannotLead && nowUs < busyUntilUs) throw new Error('leader is not allowed');
        leader = to;
      },
    },
    connect: async () => ({ execute, close() {} }) as Session,
    nodeAt: (address) => address,
    hasCrashed: (node) => node === defect.crashed,
    nowUs: () => nowUs,
    say() {},
    async sleep(us) {
      nowUs += us;
    },
  }).run();
  return runChecks(SERVER_AUDIT_CHECKS, audit)
    .filter(({ verdict }) => verdict !== 'valid')
    .map(({ name, verdict, cause }) => `${name} ${verdict}: ${cause}`);
}

test('a healthy cluster passes, also if a lock takes a while to expire', async () => {
  expect(await audited({ fails: ['ADMIN CHECKSUM', 9004, 3] })).toEqual([]);
});

test('a store that is busy for five minutes after its restart is still compared', async () => {
  expect(await audited({ cannotLead: 2, busyUntilUs: 300_000_000 })).toEqual([]);
});

test('an operator that a fault has left does not keep the leaders in place', async () => {
  expect(await audited({ hasOperator: true })).toEqual([]);
});

test.each<[string, Defect, RegExp]>([
  ['a follower that lacks a key', { lacksKey: 3 }, /^servers.replicas invalid: .*tikv-3: 9 keys/],
  ['a store that cannot lead', { cannotLead: 2 }, /^servers.replicas unknown: .*not allowed/],
  [
    'a missing key beside a crashed store',
    { lacksKey: 3, cannotLead: 2, crashed: 'tikv-2' },
    /^servers.replicas invalid/,
  ],
  ['a wrong index', { fails: ['ADMIN CHECK ', 8223, 1] }, /^servers.indexes invalid/],
  ['a lock that stays', { fails: ['ADMIN', 9004, Infinity] }, /^servers.no-stuck-lock invalid/],
  [
    'a store that times out',
    { fails: ['ADMIN', 9002, Infinity] },
    /^servers.no-stuck-lock unknown/,
  ],
])('%s fails exactly one check', async (_, defect, expected) => {
  expect(await audited(defect)).toEqual([expect.stringMatching(expected)]);
});

test('a lock that TiKV refuses to commit is stuck if the audit still meets it', () => {
  // The beginning of a line of a TiDB whose lock resolver computes too low a commit timestamp.
  const line =
    '[ERROR] [lock_resolver.go:1289] ["resolveLock error"] [error="unexpected resolve err: ' +
    'commit_ts_expired:<start_ts:471506971712290817 attempted_commit_ts:471506972629532676';
  const audit = { atUs: 5, scans: [{ table: 't', error: undefined }], indexChecks: [], stores: [] };
  const verdicts = [4, 6].map((atUs) => {
    const refusal = refusedResolutionIn(line, atUs);
    return runChecks(SERVER_AUDIT_CHECKS, { ...audit, refusal })[0]?.verdict;
  });
  expect(verdicts).toEqual(['valid', 'invalid']);
});
