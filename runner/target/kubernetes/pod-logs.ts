import { setTimeout as sleep } from 'node:timers/promises';
import { type ApiServer, reasonOf } from './api-server.ts';
import type { Member } from './pods.ts';

const RECONNECT_MS = 1000;

/** Follows the log of one server across its restarts, until the connection is closed. */
export class PodLog {
  /** Why the latest attempt to open the log failed, if it did. */
  error: string | undefined = undefined;

  constructor(
    private readonly api: ApiServer,
    readonly member: Member,
    private readonly sink: (line: string) => void,
  ) {}

  async follow(): Promise<void> {
    const { api, member } = this;
    const startedMs = Date.now();
    let latest = '';
    while (!api.isClosed) {
      const known = latest;
      const sinceSeconds = String(Math.ceil((Date.now() - startedMs) / 1000) + 1);
      const since = known === '' ? { sinceSeconds } : { sinceTime: known };
      const onLine = (line: string): void => {
        const [, time = '', text = ''] = /^(\d{4}-\S+) (.*)$/.exec(line) ?? [];
        // The stream resumes at a whole second, so it repeats lines.
        if (time <= known) return;
        latest = time;
        this.error = undefined;
        this.sink(text);
      };
      try {
        await api.followLog(member.pod, { container: member.kind, ...since }, onLine);
        this.error = undefined;
      } catch (error) {
        this.error = reasonOf(error);
      }
      await sleep(RECONNECT_MS, undefined, { ref: false });
    }
  }
}
