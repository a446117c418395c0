import { createServer, type IncomingMessage, type ServerResponse } from 'node:http';
import { buffer } from 'node:stream/consumers';
import type { Stub } from '../definition.ts';
import { headersOf } from '../node/fetch.ts';
import { withoutSharedState } from '../node/listen.ts';
import { activeScope } from '../node/scope.ts';
import type { SimulatedProcess } from '../runtime/process.ts';
import type { StubCall } from '../sql/statement.ts';

/** The part of a body by which two calls are recognized as the same. */
const BODY_BYTES = 2000;

/** Serves the stubs from a process that no fault kills. An error in a stub crashes it. */
export function serveStubs(process: SimulatedProcess, stubs: Readonly<Record<string, Stub>>): void {
  const { cluster } = process.machine;
  for (const [origin, stub] of Object.entries(stubs)) {
    const host = new URL(origin).hostname;
    const server = createServer((message, response) => {
      const call: StubCall = {
        atUs: cluster.nowUs(),
        host,
        text: `${message.method} ${message.url}`,
      };
      process.activityOf(activeScope()?.request)?.calls.push(call);
      withoutSharedState(message, response);
      respond(stub, origin, message, response, call).then(
        () => {
          call.response = { atUs: cluster.nowUs(), ...outcomeOf(response) };
        },
        (error: unknown) => process.crash(`failed for ${origin}:`, error),
      );
    });
    const port = process.machine.stubs.size + 1;
    process.sockets.listen(port, server);
    process.machine.stubs.set(host, { kernel: process.kernel, port });
  }
}

function outcomeOf({ destroyed, statusCode }: ServerResponse) {
  if (destroyed) return { outcome: 'lost', text: 'connection lost' } as const;
  return { outcome: statusCode < 400 ? 'ok' : 'error', text: `HTTP ${statusCode}` } as const;
}

async function respond(
  stub: Stub,
  origin: string,
  message: IncomingMessage,
  out: ServerResponse,
  call: StubCall,
) {
  const { method = 'GET', url = '/' } = message;
  const body = await buffer(message).catch(() => undefined);
  // The client died before its request was complete.
  if (body === undefined) return;
  call.body = body.toString('utf8', 0, BODY_BYTES);
  const init = { method, headers: headersOf(message), ...(body.length > 0 && { body }) };
  const response = await stub(new Request(new URL(url, origin), init));
  if (!(response instanceof Response)) throw new Error('a stub must return a Response');
  if (response.type === 'error') out.destroy();
  else {
    const content = Buffer.from(await response.arrayBuffer());
    for (const [name, value] of response.headers) out.appendHeader(name, value);
    out.statusCode = response.status;
    out.end(content);
  }
}
