import { sqlDigest } from '../../cluster/tidb/language.ts';
import type { Breach } from './breach.ts';
import { endingOf } from './breach-story.ts';
import type { Explanation, Incident, IncidentsOfStatement } from './incident.ts';
import type { LogEntry } from './log-entry.ts';
import { LogReader } from './log-reader.ts';
import { keep, ServerLog } from './server-log.ts';
import type { Sign } from './signs.ts';

/** Stories that are kept; the table of statements counts all. */
const MOST_TOLD = 10_000;

/** Collects the incidents of all servers that write into the logs. */
export class Incidents {
  private readonly servers = new Map<string, ServerLog>();
  private readonly told: { readonly ms: number; readonly incident: Incident }[] = [];
  private readonly statements = new Map<string, IncidentsOfStatement>();
  private readonly signs = new Map<string, Sign | undefined>();
  private readonly digests = new Map<string, string>();
  private untold = 0;

  take(entry: LogEntry): void {
    let server = this.servers.get(entry.node);
    if (server === undefined || server.isOlder(entry)) {
      server?.end();
      server = new ServerLog(entry.node, (...incident) => this.tell(...incident), this.signs);
      this.servers.set(entry.node, server);
    }
    server.take(entry);
  }

  /** Adds an incident that has no time. */
  add(incident: Incident): void {
    this.tell(0, () => incident);
  }

  end(): Omit<Explanation, 'schema' | 'logs'> {
    for (const server of this.servers.values()) server.end();
    this.servers.clear();
    const incidents = this.told.sort((a, b) => a.ms - b.ms).map(({ incident }) => incident);
    const statements = [...this.statements.values()].sort((a, b) => b.count - a.count);
    return { incidents, statements, untold: this.untold };
  }

  private tell(ms: number, story: () => Incident, breach?: Breach): void {
    if (breach !== undefined) breach.digest ||= this.digestOf(breach.sql);
    if (this.told.length < MOST_TOLD) this.told.push({ ms, incident: story() });
    else this.untold++;
    if (breach === undefined) return;
    const { digest } = breach;
    const ending = endingOf(breach);
    const before = this.statements.get(digest);
    this.statements.set(digest, {
      digest,
      sql: before?.sql ?? breach.sql,
      count: (before?.count ?? 0) + 1,
      most: Math.max(before?.most ?? 0, breach.most),
      endings: { ...before?.endings, [ending]: (before?.endings[ending] ?? 0) + 1 },
    });
  }

  private digestOf(sql: string): string {
    const digest = this.digests.get(sql) ?? sqlDigest(sql, 'v8.5.0');
    keep(this.digests, sql, digest);
    return digest;
  }
}

/** Every incident that the lines tell of, in order. */
export function incidentsIn(lines: readonly string[]): readonly Incident[] {
  const incidents = new Incidents();
  const reader = new LogReader('the log', '', (entry) => incidents.take(entry));
  for (const line of lines) reader.push(line);
  reader.end();
  return incidents.end().incidents;
}
