import { on } from 'node:events';
import { Worker } from 'node:worker_threads';
import { builtFile } from '../../../../package-root.ts';
import { COUNTERS, type LinkAction, type ServerLink } from './proxy.ts';
import type { ProxyCommand } from './proxy-thread.ts';

export interface RuleHandle {
  impose(): void;
  lift(): void;
  count(name: keyof typeof COUNTERS): number;
}

/** Controls the proxy from the thread of the run. */
export class ServerNetwork {
  /** Why the proxy has stopped, if it has. */
  failure: string | undefined = undefined;
  private readonly thread = new Worker(builtFile('proxy-thread.cjs'), { execArgv: [] });
  private rules = 0;
  private readonly imposed = new Set<number>();
  private liftedMs = Number.NEGATIVE_INFINITY;

  constructor() {
    this.thread.setMaxListeners(0).on('error', ({ message }: Error) => {
      this.failure = `the proxy between the servers failed: ${message}`;
    });
  }

  async listen(server: string, port: number): Promise<void> {
    this.send({ kind: 'listen', server, port });
    for await (const [opened] of on(this.thread, 'message')) if (opened === port) return;
  }

  setProcess(server: string, pid: number): void {
    this.send({ kind: 'process', server, pid });
  }

  rule(links: readonly ServerLink[], action: LinkAction): RuleHandle {
    const bytes = Object.keys(COUNTERS).length * Int32Array.BYTES_PER_ELEMENT;
    const counters = new Int32Array(new SharedArrayBuffer(bytes));
    const id = this.rules++;
    return {
      impose: () => {
        this.imposed.add(id);
        this.send({ kind: 'impose', rule: { id, links, action, counters } });
      },
      lift: () => {
        this.imposed.delete(id);
        this.liftedMs = performance.now();
        this.send({ kind: 'lift', id });
      },
      count: (name) => Atomics.load(counters, COUNTERS[name]),
    };
  }

  /** @param ms a time of `performance.now()` */
  hadFaultSince(ms: number): boolean {
    return this.imposed.size > 0 || this.liftedMs > ms;
  }

  async close(): Promise<void> {
    await this.thread.terminate();
  }

  private send(command: ProxyCommand): void {
    this.thread.postMessage(command);
  }
}
