import { once } from 'node:events';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { expect, onTestFinished, test } from 'vitest';
import { StatusPort } from './status-port.ts';

/** TiDB's default port. If a TiDB of the developer has it, others that `fetch` rejects too. */
const BLOCKED_PORTS = [10_080, 6566, 6697];

test('the status port may be 10080, and a failure names its cause', async () => {
  const server = createServer((_, response) => response.end('{"tmp-storage-path":"/spills"}'));
  onTestFinished(() => void server.close());
  for (const port of BLOCKED_PORTS) {
    if (!server.listening)
      await once(server.listen(port, '127.0.0.1'), 'listening').catch(() => {});
  }
  const status = new StatusPort(`127.0.0.1:${(server.address() as AddressInfo).port}`);
  await expect(status.assertBelongsTo('/spills')).resolves.toBeUndefined();
  await once(server.close(), 'close');
  await expect(status.assertBelongsTo('/spills')).rejects.toThrow('(connect ECONNREFUSED');
});
