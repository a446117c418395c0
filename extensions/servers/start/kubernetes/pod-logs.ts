import { createInterface } from 'node:readline';
import type { Readable } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { type ApiServer, reasonOf } from './api-server.ts';
import type { Member } from './pods.ts';

const RECONNECT_MS = 1000;
/** Opening a log fails now and then while its pod is replaced. */
const TOLERATED_FAILURES = 3;

/** Follows the log of one server across its restarts, until the connection is closed. */
export class PodLog {
  private failures = 0;
  private lastError = '';
  /** The timestamp of the latest line. */
  latest = '';

  constructor(
    private readonly api: ApiServer,
    readonly member: Member,
    private readonly sink: (line: string) => void,
  ) {}

  /** Why the log cannot be read at present, if that is so. */
  get error(): string | undefined {
    return this.failures > TOLERATED_FAILURES ? this.lastError : undefined;
  }

  async follow(after = ''): Promise<void> {
    this.latest = after;
    const { api, member } = this;
    const startedMs = Date.now();
    while (!api.isClosed) {
      const sinceSeconds = String(Math.ceil((Date.now() - startedMs) / 1000) + 1);
      const since = this.latest === '' ? { sinceSeconds } : { sinceTime: this.latest };
      try {
        const stream = await api.openLog(member.pod, { container: member.kind, ...since });
        this.failures = 0;
        if (stream !== undefined) await this.read(stream);
      } catch (error) {
        if (api.isClosed) return;
        this.failures++;
        this.lastError = reasonOf(error);
      }
      await sleep(RECONNECT_MS, undefined, { ref: false });
    }
  }

  private read(stream: Readable): Promise<unknown> {
    // A stream resumes at a whole second, so it repeats lines.
    const known = this.latest;
    createInterface({ input: stream })
      .on('error', () => undefined)
      .on('line', (line) => {
        const [, time = '', text = ''] = /^(\d{4}-\S+) (.*)$/.exec(line) ?? [];
        if (time <= known) return;
        this.latest = time;
        this.sink(text);
      });
    return new Promise((resolve) => stream.on('close', resolve));
  }
}
