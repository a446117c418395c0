import { once } from 'node:events';
import {
  type ClientRequest,
  type IncomingHttpHeaders,
  type IncomingMessage,
  request,
} from 'node:http';
import { buffer } from 'node:stream/consumers';
import { withTimeout } from '../../../runner/mysql-client/timeout.ts';

interface HttpResult {
  readonly status: number;
  readonly isOk: boolean;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
}

/**
 * One request on a new connection, which follows no redirect. `fetch` cannot be used: it rejects
 * the ports that browsers block, and TiDB's default status port, 10080, is one of them.
 */
export async function httpRequest(
  url: string,
  timeoutMs: number,
  method = 'GET',
  body?: string,
): Promise<HttpResult> {
  // An error after the headers also ends the response, and is thrown from there.
  const sent = request(url, { method, agent: false }).on('error', () => {});
  try {
    return await withTimeout(resultOf(sent.end(body)), timeoutMs);
  } catch (error) {
    sent.destroy();
    // A name with several addresses fails with one error for each, and no message of its own.
    throw error instanceof AggregateError ? error.errors[0] : error;
  }
}

async function resultOf(sent: ClientRequest): Promise<HttpResult> {
  const [response] = (await once(sent, 'response')) as [IncomingMessage];
  const { statusCode: status = 0, headers } = response;
  return { status, isOk: status >= 200 && status < 300, headers, body: await buffer(response) };
}
