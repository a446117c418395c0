/** The entries of level ERROR that are not about memory, and whether they bear on an incident. */

import { cached } from '../../base/cached.ts';
import { counted } from '../../base/counted.ts';
import { shortened } from '../../reports/terminal/terminal.ts';
import { CONNECTION_FIELDS, type LogEntry } from '../../runner/logs/log-entry.ts';
import type { LoggedBreach } from './breach.ts';

/** Errors are counted by periods of this length, and further periods are dropped. */
const PERIOD_MS = 10_000;
const MAX_PERIODS = 200_000;
/** Errors count from this long before the first entry of an incident. */
const BEFORE_MS = 60_000;
const MAX_CONNECTIONS = 10;
const MESSAGE_CHARS = 100;

const OF_PD = /\[(?:pd|tso)\]|\[PD:|\bPD server\b/i;

interface Period {
  ofPd: number;
  others: number;
  /** The message of the first of the others. */
  example?: string;
  readonly byConnection: Map<string, string>;
}

export class OtherErrors {
  private readonly periods = new Map<string, Period>();

  add(entry: LogEntry): void {
    const key = keyOf(entry.node, entry.ms);
    if (this.periods.size >= MAX_PERIODS && !this.periods.has(key)) return;
    const period: Period = cached(this.periods, key, () => ({
      ofPd: 0,
      others: 0,
      byConnection: new Map(),
    }));
    const message = shortened(entry.message, MESSAGE_CHARS);
    const connection = entry.text(...CONNECTION_FIELDS);
    if (connection !== undefined && period.byConnection.size < MAX_CONNECTIONS)
      period.byConnection.set(connection, message);
    if (entry.has(OF_PD)) period.ofPd++;
    else {
      period.others++;
      period.example ??= message;
    }
  }

  /** One sentence for the errors about PD around the time of a breach, and one for the others. */
  around(breach: LoggedBreach, node: string): string[] {
    const periods: Period[] = [];
    const fromMs = Math.max(breach.fromMs, breach.lastMs - 10 * BEFORE_MS) - BEFORE_MS;
    for (let ms = fromMs; ms < breach.lastMs + 2 * PERIOD_MS; ms += PERIOD_MS) {
      const period = this.periods.get(keyOf(node, ms));
      if (period !== undefined) periods.push(period);
    }
    const total = (kind: 'ofPd' | 'others'): number =>
      periods.reduce((sum, period) => sum + period[kind], 0);
    const own = periods
      .map(({ byConnection }) => byConnection.get(breach.connection))
      .find(Boolean);
    const example = periods.find((period) => period.example)?.example;
    const others =
      own === undefined
        ? `such as "${example}"; none names this connection`
        : `and this connection logged "${own}", which may bear on it`;
    return [
      total('ofPd') > 0 &&
        `${counted(total('ofPd'), 'error')} about PD around that time: ${bearingOfPd(breach)}`,
      total('others') > 0 &&
        `${counted(total('others'), 'other error')} around that time, ${others}`,
    ].filter((text) => typeof text === 'string');
  }
}

function keyOf(node: string, ms: number): string {
  return `${Math.floor(ms / PERIOD_MS)} ${node}`;
}

function bearingOfPd({ error, failure }: LoggedBreach): string {
  if (OF_PD.test(failure?.text('err') ?? '')) return 'the statement failed with such an error too';
  return error === undefined
    ? 'nothing links them to this statement'
    : 'not the cause, because this limit does not depend on PD';
}
