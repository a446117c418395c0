import { cached } from '../../base/cached.ts';
import { type ContractViolation, worstFirst } from '../../checker/contract/finding.ts';
import { signatureOf } from '../../checker/contract/signature.ts';
import { sqlDigest } from '../../cluster/tidb/language.ts';
import { shortened } from '../../reports/terminal/terminal.ts';
import type { LogEntry } from '../../runner/logs/log-entry.ts';
import type { LoggedBreach } from './breach.ts';
import { breachIncident, endingOf } from './breach-incident.ts';
import { type EntryKind, kindOfMessage } from './entry-kind.ts';
import type {
  Explanation,
  Incident,
  IncidentsOfStatement,
  LoggedFinding,
  UnrecognizedLines,
} from './incident.ts';
import { defectOf, type ServerFacts, serverLines } from './known-bug.ts';
import { LogReader, type LogSink } from './log-reader.ts';
import { violationsOf } from './logged-violations.ts';
import { OtherErrors } from './other-errors.ts';
import { type EndedStatement, recordOf } from './same-statement.ts';
import { type LogListener, remember, ServerLogReader } from './server-log.ts';
import { type SlowQuery, slowQueryIncident } from './slow-log.ts';

/** Further incidents are only counted, in `untold` and in the table of statements. */
const MAX_INCIDENTS = 10_000;
/** Further kinds of unrecognized lines are counted with the last one. */
const MAX_UNRECOGNIZED = 100;
const LINE_CHARS = 500;
const VERSION = 'Release Version';

/** An incident is described at the end, because a later line or file may have its version or plan. */
interface Pending {
  readonly ms: number;
  readonly violations: readonly ContractViolation[];
  describe(): Incident;
}

/** Collects the incidents of all servers in the logs. */
export class Incidents implements LogSink, LogListener {
  private readonly servers = new Map<string, ServerLogReader>();
  private readonly pending: Pending[] = [];
  /** The banners of each server. */
  private readonly starts = new Map<string, LogEntry[]>();
  private readonly errors = new OtherErrors();
  /** The slow queries with a plan, by connection. */
  private readonly planned = new Map<string, SlowQuery[]>();
  private plans = 0;
  private readonly statements = new Map<string, IncidentsOfStatement>();
  private readonly findings = new Map<string, LoggedFinding>();
  private readonly lines = new Map<string, UnrecognizedLines>();
  /** Slow queries wait until the end, because a server log may describe them better. */
  private readonly slowQueries: SlowQuery[] = [];
  /** The reported breaches of each connection. */
  private readonly breaches = new Map<string, EndedStatement[]>();
  private readonly kinds = new Map<string, EntryKind | undefined>();
  private readonly digests = new Map<string, string>();
  private omitted = 0;

  entry(entry: LogEntry): void {
    const { node, message } = entry;
    let server = this.servers.get(node);
    if (server === undefined || server.isOlder(entry)) {
      server?.end();
      server = new ServerLogReader(node, this);
      this.servers.set(node, server);
    }
    if (!this.kinds.has(message)) remember(this.kinds, message, kindOfMessage(message));
    const kind = this.kinds.get(message);
    if (kind === 'started') this.addStart(entry);
    server.take(entry, kind);
  }

  otherError(entry: LogEntry): void {
    this.errors.add(entry);
  }

  slowQuery(query: SlowQuery): void {
    if (query.operators.length > 0 && query.connection !== '' && this.plans++ < MAX_INCIDENTS)
      cached(this.planned, query.connection, () => []).push(query);
    if (!query.isLarge) return;
    if (this.slowQueries.length < MAX_INCIDENTS) this.slowQueries.push(query);
    else this.addSlowQuery(query);
  }

  event(ms: number, describe: () => Incident, violations: readonly ContractViolation[] = []): void {
    const withServer = (): Incident => {
      const incident = describe();
      // A restart states the version that has started.
      if (incident.story.some(([label]) => label === 'version')) return incident;
      const lines = serverLines(this.factsOf(incident.node, ms, violations));
      return { ...incident, story: [...incident.story, ...lines] };
    };
    this.add({ ms, violations, describe: withServer });
  }

  breach(breach: LoggedBreach, node: string): void {
    const { connection, sql, peak, lastMs, runningMs } = breach;
    breach.digest ||= this.digestOf(sql);
    const violations = violationsOf(breach);
    const ended = { sql, digest: breach.digest, ms: Math.max(lastMs, runningMs) };
    const describe = (): Incident =>
      breachIncident(breach, node, {
        ...this.factsOf(node, breach.fromMs, violations, breach),
        operators: recordOf(ended, this.planned.get(connection) ?? [])?.operators ?? [],
        otherErrors: this.errors.around(breach, node),
      });
    this.add({ ms: breach.fromMs, violations, describe });
    this.countStatement(breach.digest, sql, peak, endingOf(breach));
    if (this.omitted === 0) cached(this.breaches, connection, () => []).push(ended);
  }

  unrecognized(entry: LogEntry): void {
    const { time, node } = entry;
    const text = shortened(entry.excerpt, LINE_CHARS);
    const pattern = text.replace(/\d[\da-f.]*/g, '').slice(0, 120);
    const key = this.lines.size < MAX_UNRECOGNIZED || this.lines.has(pattern) ? pattern : '';
    const first = this.lines.get(key) ?? { time, node, text, count: 0 };
    this.lines.set(key, { ...first, count: first.count + 1 });
  }

  end(): Pick<Explanation, 'findings' | 'incidents' | 'statements' | 'untold' | 'unrecognized'> {
    for (const server of this.servers.values()) server.end();
    this.servers.clear();
    for (const query of this.slowQueries.splice(0)) this.addSlowQuery(query);
    const incidents = this.pending.sort((a, b) => a.ms - b.ms).map((one) => this.finish(one));
    const statements = [...this.statements.values()].sort((a, b) => b.count - a.count);
    const findings = [...this.findings.values()].sort(worstFirst);
    return {
      findings,
      incidents,
      statements,
      untold: this.omitted,
      unrecognized: [...this.lines.values()],
    };
  }

  /** A server that restarts again and again needs only its first banner. */
  private addStart(entry: LogEntry): void {
    const starts = cached(this.starts, entry.node, () => []);
    const last = starts.at(-1);
    if (!last || entry.ms < last.ms || last.text(VERSION) !== entry.text(VERSION))
      starts.push(entry);
  }

  private add(pending: Pending): void {
    if (this.pending.length < MAX_INCIDENTS) {
      this.pending.push(pending);
      return;
    }
    this.omitted++;
    if (pending.violations.length > 0) this.finish(pending);
  }

  private finish({ describe, violations }: Pending): Incident {
    const [worst] = violations;
    const incident = { ...describe(), ...(worst && { signature: signatureOf(worst) }) };
    for (const violation of violations) this.countFinding(violation, incident);
    return incident;
  }

  /** A later start of the server says nothing, because it may be an upgrade. */
  private factsOf(
    node: string,
    ms: number,
    violations: readonly ContractViolation[],
    breach?: LoggedBreach,
  ): ServerFacts {
    let latest: LogEntry | undefined;
    for (const start of this.starts.get(node) ?? [])
      if (start.ms <= ms && start.ms >= (latest?.ms ?? 0)) latest = start;
    const version = latest?.text(VERSION);
    return { version, defect: defectOf(violations, version, breach) };
  }

  private addSlowQuery(query: SlowQuery): void {
    const { connection, ms, sql, memory } = query;
    const isReported = this.breaches.get(connection)?.some((ended) => recordOf(ended, [query]));
    if (connection !== '' && isReported) return;
    const incident = slowQueryIncident(query, query.digest || this.digestOf(sql));
    this.event(ms, () => incident);
    this.countStatement(incident.digest, sql, memory, incident.ending);
  }

  private countFinding(violation: ContractViolation, example: Incident): void {
    const { kind, stack = '' } = violation;
    const signature = signatureOf(violation);
    const before = this.findings.get(signature);
    const isBetter = before === undefined || example.story.length > before.example.story.length;
    const best = isBetter ? { signature, kind, example, stack } : before;
    this.findings.set(signature, { ...best, count: (before?.count ?? 0) + 1 });
  }

  private countStatement(digest: string, sql: string, peak: number, ending: Incident['ending']) {
    const before = this.statements.get(digest);
    this.statements.set(digest, {
      digest,
      sql: before?.sql ?? sql,
      count: (before?.count ?? 0) + 1,
      most: Math.max(before?.most ?? 0, peak),
      endings: { ...before?.endings, [ending]: (before?.endings[ending] ?? 0) + 1 },
    });
  }

  private digestOf(sql: string): string {
    const digest = this.digests.get(sql) ?? sqlDigest(sql, 'v8.5.0');
    remember(this.digests, sql, digest);
    return digest;
  }
}

/** The incidents in the lines of a log, in order. */
export function incidentsIn(lines: readonly string[]): readonly Incident[] {
  const incidents = new Incidents();
  const reader = new LogReader('the log', '', incidents);
  for (const line of lines) reader.push(line);
  reader.end();
  return incidents.end().incidents;
}
