import { Breach, startOf, tellsOfMemory } from './breach.ts';
import { breachIncident } from './breach-story.ts';
import type { Incident } from './incident.ts';
import type { LogEntry } from './log-entry.ts';
import { eventIncident, type ServerEvent } from './server-story.ts';
import { refusalIn, type Sign, signOf } from './signs.ts';

/** Measures that pause for longer are against two statements, unless an entry says otherwise. */
const PAUSE_MS = 60_000;
/** Against one statement they come in bursts. */
const BURST_MS = 1000;
/** They are kept so long for a statement that claims them. */
const CLAIM_MS = 600_000;
/** Workers may log their panic after the session has logged the error. */
const AFTERMATH_MS = 5000;
/** A server that starts logs for a moment before it greets. */
const START_MS = 10_000;
/** An end so long after a shortage of memory may have another cause. */
const SHORT_MS = 3_600_000;
const MOST_KEPT = 10_000;

/** Names under which entries give a connection. */
const CONNECTION = ['conn', 'conn_id', 'connID', 'connection ID', 'uid'] as const;

/** Measures against a statement that is not known. */
interface Loose {
  readonly part: Breach;
  /** The statement that was the last to claim some. */
  readonly owner: Breach | undefined;
  /** Whether they are surely not against the statement of those before. */
  readonly isOther: boolean;
}

/**
 * The life of one server by its log: which statements went over a limit, and how they and the
 * server ended. Entries about the server's first measures name no connection; the next one that
 * does, and whose statement ran by then, tells whose they were.
 */
export class ServerLog {
  /** Statements whose end is not known yet, by connection. */
  private readonly open = new Map<string, Breach>();
  private readonly endedMs = new Map<string, number>();
  /** The last word on each statement that runs for long. */
  private readonly slow = new Map<string, LogEntry>();
  /** Measures whose statement is not known yet. */
  private loose: Loose[] = [];
  private latest: Breach | undefined;
  private victim: Breach | undefined;
  private risk: LogEntry | undefined;
  private firstMs = Number.NaN;
  private nowMs = Number.NaN;
  /** Last time at which the server was short of memory. */
  private shortMs = Number.NEGATIVE_INFINITY;
  private noVictimMs = Number.NEGATIVE_INFINITY;
  private hasRun = false;
  private canSpill = false;
  /** Whether the log has told why the server ended. */
  private isDown = false;

  constructor(
    private readonly node: string,
    /** Takes each incident: of a statement, or of the server. */
    private readonly tell: (ms: number, incident: () => Incident, breach?: Breach) => void,
    /** Meanings of messages: most come again and again. */
    private readonly signs: Map<string, Sign | undefined>,
  ) {}

  /** Whether an entry is so much older than the last one that another log has begun. */
  isOlder({ ms }: LogEntry): boolean {
    return ms < this.nowMs - PAUSE_MS;
  }

  take(entry: LogEntry): void {
    const ms = entry.ms || this.nowMs || 0;
    if (Number.isNaN(this.firstMs)) this.firstMs = ms;
    const sign = this.signOf(entry);
    if (sign !== undefined) this.read(sign, entry, ms);
    this.hasRun ||= sign !== undefined || ms - this.firstMs > START_MS;
    this.nowMs = ms;
  }

  /** Nothing more is to come. */
  end(outcome: Breach['outcome'] = 'log ended'): void {
    this.settle(Number.POSITIVE_INFINITY);
    for (const breach of [...this.open.values()]) this.close(breach, outcome);
  }

  private signOf(entry: LogEntry): Sign | undefined {
    const { message } = entry;
    if (!this.signs.has(message)) keep(this.signs, message, signOf(message));
    return this.signs.get(message) ?? (refusalIn(entry) === undefined ? undefined : 'refused');
  }

  private read(sign: Sign, entry: LogEntry, ms: number): void {
    switch (sign) {
      case 'throttled':
      case 'delegated':
      case 'rows spilled':
      case 'groups spilled':
        this.readMeasure(sign, entry, ms);
        break;
      case 'over quota':
      case 'expensive':
        this.readExpensive(sign, entry, ms);
        break;
      case 'victim':
      case 'victim lives':
      case 'victim ended':
        this.readVictim(sign, entry, ms);
        break;
      case 'asked to end':
      case 'refused':
        this.readRefusal(sign, entry, ms);
        break;
      case 'failed':
        this.readFailure(entry, ms);
        break;
      case 'risk':
        this.risk = entry;
        break;
      case 'shut down':
        this.isDown = true;
        break;
      default:
        this.readEvent(sign, entry, ms);
    }
  }

  private readMeasure(sign: Sign, entry: LogEntry, ms: number): void {
    let part = this.loose.at(-1)?.part;
    const left = sign === 'throttled' ? entry.number('remaining token count') : undefined;
    const isOther = part?.isOtherReader(left) === true;
    if (part === undefined || isOther || ms - part.lastMs > BURST_MS) {
      this.settle(ms - CLAIM_MS);
      part = new Breach('', entry, ms);
      this.loose.push({ part, owner: this.latest, isOther });
    }
    part.note(sign, entry, ms, left);
    this.canSpill ||= sign === 'rows spilled' || sign === 'groups spilled';
  }

  private readExpensive(sign: Sign, entry: LogEntry, ms: number): void {
    const connection = entry.text(...CONNECTION) ?? '';
    const isKnown = this.open.get(connection)?.isOver(entry, ms) === false;
    if (!isKnown && sign === 'expensive' && !tellsOfMemory(entry)) {
      keep(this.slow, connection, entry);
      return;
    }
    const breach = this.breachOf(connection, entry, ms);
    breach.startMs = startOf(entry, ms);
    this.claim(breach, 'over quota', entry, ms);
    breach.effort = entry;
  }

  private readVictim(sign: Sign, entry: LogEntry, ms: number): void {
    const connection = entry.text(...CONNECTION) ?? this.victim?.connection;
    const known = this.open.get(connection ?? '');
    const hasEnded = sign === 'victim ended';
    if (connection === undefined || (known === undefined && hasEnded)) return;
    const isNext = sign === 'victim' && known?.steps.has('victim ended') === true;
    if (isNext) this.close(known, 'went on');
    const breach = this.breachOf(connection, entry, ms);
    const seconds = Number(/in\s*(\d+)s/.exec(entry.message)?.[1] ?? 0);
    const chosenMs = breach.steps.get('victim') ?? ms;
    breach.livedMs = Math.max(breach.livedMs, ms - chosenMs, seconds * 1000);
    breach.note(sign, entry, ms);
    breach.risk ??= this.risk;
    this.victim = hasEnded ? undefined : breach;
    if (hasEnded) return;
    this.shortMs = ms;
    // The log may begin after the choice.
    breach.choice ??= entry;
  }

  private readRefusal(sign: Sign, entry: LogEntry, ms: number): void {
    const refusal = refusalIn(entry);
    if (refusal === undefined) return;
    const connection = refusal.connection ?? entry.text(...CONNECTION) ?? '';
    const sinceEnd = ms - (this.endedMs.get(connection) ?? Number.NEGATIVE_INFINITY);
    if (!this.open.has(connection) && sinceEnd < AFTERMATH_MS) return;
    const breach = this.breachOf(connection, entry, ms);
    this.claim(breach, sign, entry, ms);
    if (!breach.refusal?.text) breach.refusal = refusal;
  }

  private readFailure(entry: LogEntry, ms: number): void {
    const refusal = refusalIn(entry);
    const connection = entry.text(...CONNECTION) ?? refusal?.connection ?? '';
    this.slow.delete(connection);
    const known = this.open.get(connection);
    // A refusal is the end of what was refused, however its text is spelled here.
    const isOurs = refusal !== undefined && ms - (known?.lastMs ?? ms) < PAUSE_MS;
    if (!isOurs && known?.isOver(entry, ms) === true) this.close(known, 'went on');
    if (refusal === undefined && !this.open.has(connection)) return;
    const breach = (isOurs ? known : undefined) ?? this.breachOf(connection, entry, ms);
    this.claim(breach, 'failed', entry, ms);
    breach.refusal = refusal ?? breach.refusal;
    breach.failure = entry;
    this.close(breach, 'failed');
    keep(this.endedMs, connection, ms);
  }

  private readEvent(kind: ServerEvent['kind'], entry: LogEntry, ms: number): void {
    this.hasRun ||= ms - this.firstMs > START_MS;
    const refusal = kind === 'crashed' ? refusalIn(entry) : undefined;
    const isKnown =
      // Said again every five seconds.
      (kind === 'no victim' && ms - this.noVictimMs <= PAUSE_MS) ||
      (kind === 'killed by the system' && this.isDown) ||
      (kind === 'started' && (this.isDown || !this.hasRun));
    if (refusal?.connection !== undefined) {
      const breach = this.breachOf(refusal.connection, entry, ms);
      this.claim(breach, kind, entry, ms);
      breach.refusal = refusal;
      breach.crash = entry;
    } else if (!isKnown) {
      const sinceMs = ms - this.shortMs;
      const event = { kind, entry, sinceShortMs: sinceMs > SHORT_MS ? undefined : sinceMs };
      this.tell(ms, () => eventIncident(event, this.node));
    }
    if (kind === 'no victim') this.noVictimMs = ms;
    this.shortMs = kind === 'started' ? Number.NEGATIVE_INFINITY : ms;
    if (kind === 'alarm' || kind === 'no victim') return;
    // The server has ended, and all statements with it.
    this.end('server ended');
    this.isDown = kind !== 'started';
  }

  /** The breach of a connection that an entry belongs to, which may be its first. */
  private breachOf(connection: string, entry: LogEntry, ms: number): Breach {
    const known = this.open.get(connection);
    if (known?.isOver(entry, ms) === false) return known;
    if (known !== undefined) this.close(known, 'went on');
    const breach = new Breach(connection, entry, ms);
    if (this.open.size >= MOST_KEPT) this.end();
    this.open.set(connection, breach);
    const slow = this.slow.get(connection);
    breach.learn(entry);
    if (slow !== undefined && ms - slow.ms < 2 * PAUSE_MS && !breach.hasOtherSql(slow)) {
      breach.learn(slow);
      breach.effort = slow;
    }
    return breach;
  }

  /**
   * Gives a statement an entry, and the measures since its start, or those that have just been
   * taken.
   */
  private claim(breach: Breach, sign: Sign, entry: LogEntry, ms: number): void {
    const { startMs } = breach;
    this.latest = breach;
    let from = startMs ?? ms - PAUSE_MS;
    let last = this.loose.at(-1);
    while (last !== undefined && last.part.lastMs >= from) {
      this.loose.pop();
      breach.join(last.part);
      if (startMs === undefined) from = last.isOther ? Infinity : last.part.fromMs - PAUSE_MS;
      last = this.loose.at(-1);
    }
    breach.note(sign, entry, ms);
  }

  private settle(untilMs: number): void {
    let last: Breach | undefined;
    while ((this.loose[0]?.part.lastMs ?? Number.POSITIVE_INFINITY) < untilMs) {
      const { part, owner, isOther } = this.loose.shift() as Loose;
      const isOpen = owner !== undefined && this.open.get(owner.connection) === owner;
      const before = isOpen && part.fromMs - owner.lastMs < PAUSE_MS ? owner : last;
      if (!isOther && before !== undefined && part.fromMs - before.lastMs < PAUSE_MS) {
        before.join(part);
        continue;
      }
      if (last !== undefined) this.tellOf(last);
      last = part;
    }
    if (last !== undefined) this.tellOf(last);
  }

  private close(breach: Breach, outcome: Breach['outcome']): void {
    breach.outcome = outcome;
    breach.canSpill = this.canSpill;
    this.open.delete(breach.connection);
    if (this.latest === breach) this.latest = undefined;
    if (this.victim === breach) this.victim = undefined;
    this.tellOf(breach);
  }

  private tellOf(breach: Breach): void {
    this.tell(breach.fromMs, () => breachIncident(breach, this.node), breach);
  }
}

/** Adds to what is known, which is forgotten before it grows too large. */
export function keep<Value>(known: Map<string, Value>, name: string, value: Value): void {
  if (known.size >= MOST_KEPT) known.clear();
  known.set(name, value);
}
