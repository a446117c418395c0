import { once } from 'node:events';
import { type AddressInfo, createServer } from 'node:net';
import { expect, onTestFinished, test, vi } from 'vitest';
import { MysqlSession } from './mysql-session.ts';

test('an error packet out of sequence is reported without a warning of the driver', async () => {
  const payload = Buffer.from('\xff\x10\x04#08004Too many connections', 'latin1');
  const packet = Buffer.concat([Buffer.from([payload.length, 0, 0, 2]), payload]);
  const server = createServer((socket) => socket.end(packet)).listen(0, '127.0.0.1');
  const printed = vi.spyOn(console, 'error');
  onTestFinished(() => {
    printed.mockRestore();
    server.close();
  });
  await once(server, 'listening');
  const { port } = server.address() as AddressInfo;
  const opening = MysqlSession.open({ host: '127.0.0.1', port, connectTimeout: 0 });
  await expect(opening).rejects.toMatchObject({ code: 1040 });
  expect(printed).not.toHaveBeenCalled();
});
