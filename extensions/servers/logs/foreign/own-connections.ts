import { cached } from '../../../../base/cached.ts';
import { CONNECTION_FIELDS, type LogEntry } from '../../../../runner/logs/log-entry.ts';

/** TiDB puts its own ID above this with `enable-global-kill`. Lower IDs repeat on every server. */
const FIRST_GLOBAL_ID = 2 ** 21;

/** For the difference between the clocks. A restart of TiDB takes longer. */
const SLACK_MS = 2000;

interface Lifetime {
  readonly fromMs: number;
  untilMs: number;
}

/** Wavetank's connections to an existing server. A restarted server gives their IDs to others. */
export class OwnConnections {
  private readonly lifetimes = new Map<string, Lifetime[]>();

  /** Returns the function that notes its end. */
  add(id: string): () => void {
    const lifetime: Lifetime = { fromMs: Date.now(), untilMs: Infinity };
    if (Number(id) >= FIRST_GLOBAL_ID) cached(this.lifetimes, id, () => []).push(lifetime);
    return () => {
      lifetime.untilMs = Math.min(lifetime.untilMs, Date.now() + SLACK_MS);
    };
  }

  /** The server has started at that time. An idle client notices that only later. */
  endAll(ms: number): void {
    for (const lifetime of [...this.lifetimes.values()].flat())
      if (lifetime.fromMs < ms) lifetime.untilMs = Math.min(lifetime.untilMs, ms);
  }

  haveLogged(entry: LogEntry): boolean {
    const lifetimes = this.lifetimes.get(entry.text(...CONNECTION_FIELDS) ?? '') ?? [];
    return lifetimes.some(
      ({ fromMs, untilMs }) => entry.ms >= fromMs - SLACK_MS && entry.ms <= untilMs,
    );
  }
}
