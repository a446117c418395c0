/** The files and the results that the printed commands expect a reader to have. */

import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { zipSync } from 'fflate';
import type { Terminal } from '../guides/terminal.ts';
import { readPage } from '../pages.ts';

const EXAMPLES = 'node_modules/wavetank/examples';

const TABLE = `CREATE TABLE orders (id INT PRIMARY KEY, customer INT);
INSERT INTO orders VALUES (1, 7), (2, 8), (3, 7);
`;
const QUERY = 'SELECT customer, COUNT(*) FROM orders GROUP BY customer ORDER BY 2;\n';

const LOG = '[2026/05/01 10:00:00.000 +00:00] [INFO] [printer.go:34] ["Welcome to TiDB."]\n';
const SLOW_LOG = '# Time: 2026-05-01T10:00:01.01Z\n# Conn_ID: 24\n# Mem_max: 2048\nselect 1;\n';
const HISTORY = `{:type :invoke, :f :txn, :value [[:append 1 1]], :process 0}
{:type :ok, :f :txn, :value [[:append 1 1]], :process 0}
{:type :invoke, :f :txn, :value [[:r 1 nil]], :process 1}
{:type :ok, :f :txn, :value [[:r 1 [1]]], :process 1}
`;

const SOAK = 'npx wavetank soak bank --run-time 1s --nemesis none --jobs 1 --seeds 1..2';

/** The failed run comes last, because `replay` and `shrink` take the latest. */
const PREPARATIONS = [
  `cp ${EXAMPLES}/tickets.mjs my-case.mjs`,
  `cp ${EXAMPLES}/quota-report.sql tables-and-query.sql`,
  `cp ${EXAMPLES}/wallet/*.ts . && cp pay-once.ts pay.ts && cp ${EXAMPLES}/wallet/wallet.mjs my-app.mjs`,
  'mkdir tests && cp orders.sql tests/more-orders.sql',
  'npx wavetank plan ledger --nemesis random_kill --seed 1 > plan.yaml',
  ...[41, 42].map((night) => `${SOAK} --folder store/soak/short-${night}`),
  'npx wavetank run bank --run-time 2s --seed 7 --bug txn.pointGetSkipsLock; test $? = 1',
];

/** What only this command expects, and would be in the way of others. */
export function preparationsFor(command: string): string[] {
  if (command.includes('--scenario')) return ['npx wavetank init'];
  if (!command.includes('shard-1')) return [];
  return [1, 2].map((shard) => `${SOAK} --shard ${shard}/2 --folder shard-${shard}`);
}

/** Returns the name of the failed run. */
export async function prepareReader(folder: string, terminal: Terminal): Promise<string> {
  const [, nemesis = ''] =
    /```ts\n(.*?)```/s.exec(readPage('docs/3-reference/library.md').text) ?? [];
  const files = {
    'orders.sql': TABLE + QUERY,
    'tidb.log': LOG,
    'tidb-slow.log': SLOW_LOG,
    'history.edn': HISTORY,
    'my-nemesis.mjs': nemesis,
  };
  for (const [name, text] of Object.entries(files)) terminal.write(name, text);
  const log = readFileSync(join(folder, 'tidb.log'));
  writeFileSync(join(folder, 'logs.zip'), zipSync({ 'tidb.log': log }));
  for (const command of PREPARATIONS) {
    const { exitCode, output, stderr } = await terminal.run(command);
    if (exitCode !== 0) throw new Error(`${command} has failed:\n${output}${stderr}`);
  }
  return readdirSync(join(folder, 'store', 'bank')).find((name) => name.endsWith('-7')) ?? '';
}
