import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import type { IncomingMessage, ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import { type AddressInfo, connect } from 'node:net';
import { type WebSocket, WebSocketServer } from 'ws';

/** Files of a certificate and its key. */
export interface Certificate {
  readonly cert: string;
  readonly key: string;
}

/**
 * A mock of the kubelet's streaming API, to which the API server proxies: it forwards ports of pods
 * to local ports, and streams the log lines that a test has written.
 */
export class Kubelet {
  port = 0;
  private readonly server;
  private readonly sockets = new WebSocketServer({ noServer: true, handleProtocols: firstOf });
  private readonly tunnels = new Set<{ readonly pod: string; readonly end: () => void }>();
  private readonly logs = new Map<string, string[]>();
  private readonly readers = new Set<{ readonly pod: string; readonly response: ServerResponse }>();

  /** @param localPortOf the local port that serves a port of a pod; undefined while it is down */
  constructor(
    { cert, key }: Certificate,
    private readonly localPortOf: (pod: string, port: number) => number | undefined,
  ) {
    const files = { cert: readFileSync(cert), key: readFileSync(key) };
    this.server = createServer(files, (request, response) => this.streamLog(request, response));
    this.server.on('upgrade', (request, socket, head) => {
      this.sockets.handleUpgrade(request, socket, head, (tunnel) => this.forward(request, tunnel));
    });
  }

  async start(): Promise<void> {
    await once(this.server.listen(0, '127.0.0.1'), 'listening');
    this.port = (this.server.address() as AddressInfo).port;
  }

  stop(): void {
    for (const { end } of this.tunnels) end();
    this.server.closeAllConnections();
    this.server.close();
  }

  /** Writes a line into the log of a pod. */
  log(pod: string, line: string): void {
    const text = `${new Date().toISOString().slice(0, -1)}000000Z ${line}\n`;
    this.logs.set(pod, [...(this.logs.get(pod) ?? []), text]);
    for (const reader of this.readers) if (reader.pod === pod) reader.response.write(text);
  }

  /** Closes the connections and log streams of a pod whose process has exited. */
  closeStreams(pod: string): void {
    for (const tunnel of this.tunnels) if (tunnel.pod === pod) tunnel.end();
    for (const reader of this.readers) if (reader.pod === pod) reader.response.end();
  }

  private streamLog({ url = '' }: IncomingMessage, response: ServerResponse): void {
    const { pathname, searchParams } = new URL(url, 'https://kubelet');
    const [, , , pod = ''] = pathname.split('/');
    const since = searchParams.get('sinceTime') ?? '';
    response.writeHead(200, { 'Content-Type': 'text/plain' });
    response.flushHeaders();
    for (const line of this.logs.get(pod) ?? [])
      if (line.slice(0, 19) >= since.slice(0, 19)) response.write(line);
    const reader = { pod, response };
    this.readers.add(reader);
    response.on('close', () => this.readers.delete(reader));
  }

  /** Two channels, data and errors; each begins with the port. */
  private forward({ url = '' }: IncomingMessage, tunnel: WebSocket): void {
    const { pathname, searchParams } = new URL(url, 'https://kubelet');
    const [, , , pod = ''] = pathname.split('/');
    const port = Number(searchParams.get('port') ?? searchParams.get('ports'));
    for (const channel of [0, 1]) tunnel.send(Buffer.from([channel, port % 256, port >> 8]));
    const localPort = this.localPortOf(pod, port);
    if (localPort === undefined) {
      tunnel.send('\x01connection refused', { binary: true });
      return;
    }
    const socket = connect(localPort, '127.0.0.1');
    const entry = { pod, end: () => void socket.destroy() };
    this.tunnels.add(entry);
    socket.on('data', (data) => tunnel.send(Uint8Array.of(0, ...data)));
    socket.on('error', () => undefined);
    socket.on('close', () => {
      this.tunnels.delete(entry);
      tunnel.close();
    });
    tunnel.on('message', (data: Buffer) => socket.write(Uint8Array.from(data.subarray(1))));
    tunnel.on('close', () => socket.destroy());
  }
}

function firstOf(protocols: ReadonlySet<string>): string | false {
  return [...protocols][0] ?? false;
}
