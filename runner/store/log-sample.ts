import { cached } from '../../base/cached.ts';
import type { LogLine } from '../../reports/model/run-report.ts';

/** Above this many lines, the most frequent message loses every second one. */
const LINES_KEPT = 4000;
/** Characters at the start of a line that identify its message, including time and level. */
const MESSAGE_CHARS = 90;
/** Further messages count as one. */
const MAX_MESSAGES = 1000;

interface Message {
  lines: LogLine[];
  seen: number;
  /** Every line at a multiple of this is kept. */
  stride: number;
}

/** Lines from a whole run, evenly spread over it. Rare messages keep all their lines. */
export class LogSample {
  /** Lines that were added. */
  total = 0;
  private readonly messages = new Map<string, Message>();
  private readonly kept = new Set<LogLine>();

  add(line: LogLine): void {
    this.total++;
    const { messages } = this;
    const own = messageOf(line);
    const key = messages.size < MAX_MESSAGES || messages.has(own) ? own : '';
    const message = cached(messages, key, () => ({ lines: [], seen: 0, stride: 1 }));
    if (message.seen++ % message.stride !== 0) return;
    message.lines.push(line);
    this.kept.add(line);
    if (this.kept.size > LINES_KEPT) this.thin();
  }

  /** In order of time. */
  lines(): LogLine[] {
    return [...this.kept].sort((a, b) => a.atUs - b.atUs);
  }

  private thin(): void {
    const all = [...this.messages.values()];
    const largest = all.reduce((a, b) => (b.lines.length > a.lines.length ? b : a));
    for (const line of largest.lines.filter((_, i) => i % 2 === 1)) this.kept.delete(line);
    largest.lines = largest.lines.filter((_, i) => i % 2 === 0);
    largest.stride *= 2;
  }
}

/** The message of a line, without its figures. */
export function messageOf({ line }: LogLine): string {
  return line.slice(0, MESSAGE_CHARS).replace(/[\d.]+/g, '');
}
