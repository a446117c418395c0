import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import type { RunReport } from '../reports/model/run-report.ts';
import { temporaryFolder } from '../testing/commands/temporary-folder.ts';
import { type CaseDefinition, type Op, run } from './index.ts';

const PROTOCOLS = [
  ['two-phase commit', { asyncCommit: 'off', onePhaseCommit: 'off' }],
  ['async commit', { asyncCommit: 'on', onePhaseCommit: 'off' }],
  ['one-phase commit', { asyncCommit: 'on', onePhaseCommit: 'on' }],
] as const;

/** Each write stores a token of its own, so the history alone says who wrote what was read. */
function tokens(read: string, seen: (history: readonly Op[]) => void): CaseDefinition {
  return {
    name: 'tokens',
    summary: '',
    concurrency: 4,
    tables: [
      'CREATE TABLE t (id INT PRIMARY KEY, token INT)',
      'INSERT INTO t VALUES (0, 0), (1, 0)',
    ],
    client(random, client) {
      let writes = 0;
      return () => {
        const [id, token] = [random.nextInt(2), 1000 * (client + 1) + writes++];
        return {
          f: 'write',
          value: { token },
          async perform(session) {
            const { rows } = await session.execute(read);
            await session.execute('UPDATE t SET token = ? WHERE id = ?', [token, id]);
            return { token, saw: rows.map((row) => row[0]) };
          },
        };
      };
    },
    rules: {
      late(history) {
        seen(history);
        const last = history.findLast(({ outcome }) => outcome === 'ok');
        return last && { cause: 'it is the last', ops: [last.index], harm: 'corrupt data' };
      },
    },
  };
}

const CASES = PROTOCOLS.flatMap(([name, protocol]) => [
  [name, 'pessimistic', '', protocol] as const,
  [name, 'pessimistic', ' FOR UPDATE', protocol] as const,
  [name, 'optimistic', '', protocol] as const,
]);

test.each(CASES)(
  'under %s, the rows that %s transactions SELECT%s are shown with their true writers',
  async (_, txnMode, lock, protocol) => {
    let history: readonly Op[] = [];
    const definition = tokens(`SELECT token FROM t ORDER BY id${lock}`, (all) => {
      history = all;
    });
    const load = { seed: 1, runTime: '100ms', nemesis: [], txnMode, out: temporaryFolder() };
    const { folder } = await run({ case: definition, ...load, ...protocol });
    const { retraced, summary }: RunReport = JSON.parse(
      readFileSync(join(folder, 'report.json'), 'utf8'),
    );
    const recorded = (op?: Op) => op?.value as { token: number; saw: number[] };
    const reader = history.findLast(({ outcome }) => outcome === 'ok');
    const rows = recorded(reader).saw.map((token, id) => ({
      name: `t(${id})`,
      row: `id=${id}, token=${token}`,
      writer: `write #${history.find((op) => recorded(op).token === token)?.index}`,
    }));
    expect(retraced?.asRead).toEqual({ reader: `write #${reader?.index}`, rows });
    expect(summary.violations?.map(({ harm }) => harm)).toEqual(['corrupt data']);
    expect(summary.acceptable).toBeUndefined();
  },
);
