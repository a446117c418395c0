import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { temporaryFolder } from '../../../../testing/commands/temporary-folder.ts';
import { ApiServer } from './api-server.ts';
import { REQUEST_LIMIT_MS } from './kubeconfig.ts';

function kubeconfigFor(port: number): string {
  const path = join(temporaryFolder(), 'kubeconfig');
  const cluster = { server: `http://127.0.0.1:${port}`, 'insecure-skip-tls-verify': true };
  const config = {
    clusters: [{ name: 'test', cluster }],
    users: [{ name: 'test', user: {} }],
    contexts: [{ name: 'test', context: { cluster: 'test', user: 'test' } }],
    'current-context': 'test',
  };
  writeFileSync(path, JSON.stringify(config));
  return path;
}

test('a stall of this process does not abort a request that the API server has answered', async () => {
  const server = createServer((_, response) => {
    response.setHeader('content-type', 'application/json').end('{ "minor": "31" }');
    // The client is in this process, and reads the response only after its time limit.
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, REQUEST_LIMIT_MS + 500);
  });
  await once(server.listen(0, '127.0.0.1'), 'listening');
  vi.stubEnv('KUBECONFIG', kubeconfigFor((server.address() as AddressInfo).port));
  const api = new ApiServer('default');
  onTestFinished(() => {
    api.close();
    server.close();
    vi.unstubAllEnvs();
  });
  expect(await api.minorVersion()).toBe(31);
});
