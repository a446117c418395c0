/** What the mock of `tidb-server` has beyond a served simulation. */

import { spawn } from 'node:child_process';
import { appendFileSync, rmSync } from 'node:fs';
import { createServer as createHttpServer } from 'node:http';
import { connect, createServer, type Socket } from 'node:net';
import { PROGRAM } from '../../../testing/commands/program.ts';
import { freePorts } from '../../../testing/programs/free-ports.ts';
import { OWNER_TABLE } from '../connect/test-database.ts';
import { ACCESS_DENIED, admitted, notePassword } from './mock-login.ts';
import { recordedFiring } from './recordings.ts';

const HEADER_BYTES = 4;

/** Statements that the simulation lacks, and others with a result of the same form. */
const REWRITES: readonly (readonly [RegExp, string])[] = [
  [/(?:REPLACE|INSERT IGNORE) INTO mysql\.tidb .*/, 'SELECT 1'],
  [/ADMIN CHECKSUM TABLE `(\w+)`.*/, "SELECT DATABASE(), '$1', 0, COUNT(*) FROM $1"],
  [/'(?:prefer-leader|closest-\w+)'/, "'follower'"],
  [/(?<=SELECT )\/\*\+ [^*]*(?:SET_VAR\(ti(?:kv|db_\w+_paging)|IGNORE_PLAN).*?\*\//, ''],
  [/SELECT host FROM mysql\.user .*/, "SELECT 'localhost'"],
  [/(?:ALTER|RENAME) USER .*/, 'SELECT 1'],
  [/SET tidb_skip_isolation.*/, 'SELECT 1'],
  // The memory search would set variables that the simulation lists, but refuses to change.
  [/(?<=SHOW SESSION VARIABLES LIKE )'tidb%'/, "'tidb_mem%'"],
  [/START TRANSACTION WITH .*/, 'BEGIN'],
  // A read at a given timestamp fails, as if its snapshot were unavailable.
  [
    /(?:SET tidb_snapshot|(?:SET|START) TRANSACTION READ ONLY) .*/,
    `SELECT 1 FROM ${OWNER_TABLE} AS OF TIMESTAMP NULL`,
  ],
  // The tables of a memory search get 100 rows, because the simulation would fill them slowly.
  [/ \+ 100 \* d2\.d .*?(AS i FROM \w+ d0, \w+ d1),.*?\)/, ' $1)'],
  [/TIDB_PARSE_TSO\(\d+\)/, 'NULL'],
];

const failpoints = new Map<string, string>();

/** @param socket only after a secure bootstrap */
export async function serveSql(port: number, logFile: string, socket?: string): Promise<void> {
  const [inner = 0] = await freePorts(1);
  const { MOCK_DEFECTS, MOCK_FREEZES, MOCK_DROPS_AT } = process.env;
  const flags = [`--port=${inner}`, '--seed=1', ...(MOCK_DEFECTS ? [`--bug=${MOCK_DEFECTS}`] : [])];
  spawn(process.execPath, [PROGRAM, 'serve', '--auth=mysql_native_password', ...flags], {
    stdio: 'ignore',
  });
  const relay = (client: Socket, needsPassword: boolean): void => {
    const server = connect({ port: inner, host: '127.0.0.1', noDelay: true });
    let isDoomed = false;
    let greeting: Buffer | undefined;
    server.once('data', (packet: Buffer) => {
      if (needsPassword) greeting = packet;
    });
    server.on('error', () => client.destroy()).pipe(client);
    client.on('error', () => {}).on('close', () => server.destroy());
    client.on('data', (packet: Buffer) => {
      if (failpoints.has('/tikvclient/beforeCommit') && packet.includes('COMMIT'))
        appendFileSync(logFile, `${recordedFiring(/delay before commit/)}\n`);
      if (MOCK_FREEZES && packet.includes('EXPLAIN')) return;
      if (isDoomed) client.destroy();
      isDoomed = packet.toString().endsWith(`quota_query = ${MOCK_DROPS_AT}`);
      notePassword(packet);
      const passed = greeting ? admitted(greeting, packet) : rewritten(packet);
      greeting = undefined;
      if (passed) server.write(passed);
      else client.end(ACCESS_DENIED);
    });
  };
  if (socket !== undefined) {
    rmSync(socket, { force: true });
    createServer((client) => relay(client, false)).listen(socket);
  }
  const isSecure = socket !== undefined;
  createServer({ noDelay: true }, (client) => relay(client, isSecure)).listen(port, '127.0.0.1');
}

/** As in http.go of pingcap/failpoint. */
export function serveFailpoints(address: string): void {
  createHttpServer(async (request, response) => {
    const name = String(request.url);
    if (request.method === 'PUT') failpoints.set(name, (await request.toArray()).join(''));
    response.writeHead(request.method === 'PUT' || failpoints.delete(name) ? 204 : 400).end();
  }).listen(Number(address.split(':')[1]), '127.0.0.1');
}

function rewritten(packet: Buffer): Buffer {
  const text = packet.toString('latin1');
  const result = REWRITES.reduce((sql, rewrite) => sql.replace(...rewrite), text);
  if (result === text) return packet;
  const changed = Buffer.from(result, 'latin1');
  changed.writeUIntLE(changed.length - HEADER_BYTES, 0, 3);
  return changed;
}
