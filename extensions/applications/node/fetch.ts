import { request as httpRequest, type IncomingMessage } from 'node:http';
import { Socket } from 'node:net';
import { buffer } from 'node:stream/consumers';
import type { AsyncScope } from './scope.ts';

const WITHOUT_BODY = [204, 205, 304];
const REDIRECTS = [301, 302, 303, 307, 308];
const REDIRECTS_MAX = 20;

/**
 * `fetch` over a virtual socket. Node's own keeps connections and timers in global state, which
 * would outlive the run. The body of the response is read before it is returned.
 */
export async function fetchIn(scope: AsyncScope, request: Request): Promise<Response> {
  const { signal, redirect } = request;
  let url = new URL(request.url);
  let { method } = request;
  let body = request.body === null ? undefined : Buffer.from(await request.arrayBuffer());
  try {
    for (let redirects = 0; redirects <= REDIRECTS_MAX; redirects++) {
      const message = await send(scope, url, { method, body, request });
      const content = await buffer(message);
      const { statusCode: status = 0, statusMessage: statusText = '' } = message;
      const { location } = message.headers;
      if (redirect !== 'follow' || location === undefined || !REDIRECTS.includes(status)) {
        const init = { status, statusText, headers: headersOf(message) };
        const response = new Response(WITHOUT_BODY.includes(status) ? null : content, init);
        return Object.defineProperty(response, 'url', { value: url.href });
      }
      url = new URL(location, url);
      if (status < 307) [method, body] = ['GET', undefined];
    }
    throw new Error('redirect count exceeded');
  } catch (cause) {
    throw signal.aborted ? signal.reason : new TypeError('fetch failed', { cause });
  }
}

export function headersOf({ rawHeaders }: IncomingMessage): Headers {
  const headers = new Headers();
  for (let i = 0; i < rawHeaders.length; i += 2) {
    headers.append(rawHeaders[i] ?? '', rawHeaders[i + 1] ?? '');
  }
  return headers;
}

interface Hop {
  readonly method: string;
  readonly body: Buffer | undefined;
  readonly request: Request;
}

function send(
  scope: AsyncScope,
  url: URL,
  { method, body, request }: Hop,
): Promise<IncomingMessage> {
  const createConnection = (): Socket => {
    const socket = new Socket();
    const port = Number(url.port || (url.protocol === 'https:' ? 443 : 80));
    scope.process.sockets.connect(scope, socket, url.hostname, port);
    return socket;
  };
  const headers = { ...Object.fromEntries(request.headers), host: url.host };
  const options = { method, headers, path: url.pathname + url.search, signal: request.signal };
  return new Promise((resolve, reject) => {
    httpRequest({ ...options, createConnection }, resolve)
      .on('error', reject)
      .end(body);
  });
}
