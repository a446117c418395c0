import { redactAlarm, redactPanic } from '../../../../checker/contract/redact.ts';
import type { LogEntry } from '../../../../runner/logs/log-entry.ts';
import { entryIn } from '../entry-stream.ts';
import type { LogEvents } from '../log-events.ts';
import { ServerLog } from '../server-log.ts';
import { OwnConnections } from './own-connections.ts';

/**
 * The log of an existing server, which other clients write to as well. Only the entries of
 * Wavetank's connections leave it as they are. Of the others only the events remain, redacted.
 */
export class ForeignLog extends ServerLog {
  readonly own = new OwnConnections();

  /** @param save receives the lines that a result may contain */
  constructor(
    node: string,
    private readonly save: (line: string) => void = () => {},
  ) {
    super(node);
  }

  override push(line: string, file?: string): void {
    super.push(line, file);
    const entry = entryIn(line, this.node);
    if (entry !== undefined && this.own.haveLogged(entry)) this.save(line);
  }

  protected override eventsOf(entry: LogEntry): Partial<LogEvents> {
    const events = super.eventsOf(entry);
    if (this.own.haveLogged(entry)) return events;
    const { start, crash, panic, alarm } = events;
    if (start) this.own.endAll(entry.ms);
    const redacted = {
      ...events,
      ...(crash && { crash: redactPanic(crash) }),
      ...(panic && { panic: redactPanic(panic) }),
      ...(alarm && { alarm: redactAlarm(alarm, this.node) }),
    };
    const text = describe(redacted);
    const time = Number.isNaN(entry.ms) ? '' : `[${new Date(entry.ms).toISOString()}] `;
    if (text !== undefined) for (const line of `${time}${text}`.split('\n')) this.save(line);
    return redacted;
  }
}

function describe({ start, crash, panic, alarm }: Partial<LogEvents>): string | undefined {
  const report = crash ?? panic;
  if (report === undefined) return start ? 'the server started' : alarm?.description;
  const { message, value, location, stack } = report;
  return `${[message, value, location].filter(Boolean).join(': ')}\n${stack}`.trimEnd();
}
