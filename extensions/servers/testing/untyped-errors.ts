/**
 * A relay that makes a served simulation of v8.5.0 cancel statements as TiDB v6.5.4 and v7.1 to v7.5
 * do. There `PanicOnExceed.Action` (`util/memory/action.go`) panics with a string that has the same
 * text as the later errors 8175 and 8176. The recover sites wrap it with `errors.Errorf`, so the
 * client receives it with the code 1105.
 */

import { once } from 'node:events';
import { connect, createServer, type Server } from 'node:net';
import { ER } from '../../../base/error-codes.ts';

const HEADER_BYTES = 4;
const ERROR_PACKET = 0xff;
const SERVED_RELEASE = 'v8.5.0';
const TYPED_CODES: readonly number[] = [ER.MEMORY_EXCEED_FOR_QUERY, ER.MEMORY_EXCEED_FOR_INSTANCE];

/** @param release as long as the served one, so that every packet keeps its length */
export async function serveUntypedErrors(port: number, release: string): Promise<Server> {
  const relay = createServer({ noDelay: true }, (client) => {
    const server = connect({ host: '127.0.0.1', port, noDelay: true });
    let unsent = Buffer.alloc(0);
    server.on('error', () => {}).on('close', () => client.end());
    client.on('error', () => {}).on('close', () => server.destroy());
    client.pipe(server);
    server.on('data', (bytes: Buffer) => {
      const all = Buffer.concat([unsent, bytes]);
      let start = 0;
      while (start + HEADER_BYTES <= all.length) {
        const end = start + HEADER_BYTES + all.readUIntLE(start, 3);
        if (end > all.length) break;
        rewrite(all.subarray(start + HEADER_BYTES, end), release);
        start = end;
      }
      client.write(all.subarray(0, start));
      unsent = all.subarray(start);
    });
  });
  await once(relay.listen(0, '127.0.0.1'), 'listening');
  return relay;
}

function rewrite(payload: Buffer, release: string): void {
  if (payload.includes(SERVED_RELEASE)) payload.write(release, payload.indexOf(SERVED_RELEASE));
  if (payload[0] === ERROR_PACKET && TYPED_CODES.includes(payload.readUInt16LE(1)))
    payload.writeUInt16LE(ER.UNKNOWN_ERROR, 1);
}
