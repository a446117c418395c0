/**
 * Finds out which program wrote a log. TiDB's tools and the other servers share its format, and
 * TiDB, Lightning and BR even run parts of each other's code. So a banner, or an entry that only a
 * TiDB server writes, counts for more than the name of a source file.
 */

export const TIDB = 'TiDB';

/** Programs that end by themselves, so that neither their end nor their crash is a server's. */
const TOOLS = ['TiDB Lightning', 'Dumpling', 'BR'];

/** The words after "Welcome to". The first match counts. */
const BANNERS: readonly (readonly [words: RegExp, program: string])[] = [
  [/lightning/i, 'TiDB Lightning'],
  [/dumpling/i, 'Dumpling'],
  [/Backup|\bBR\b/, 'BR'],
  [/CDC/, 'TiCDC'],
  [/^dm/i, 'DM'],
  [/Placement|Dashboard/, 'PD'],
  [/^TiDB\.?$/, TIDB],
];

/** Entries about the connections of clients, and about work that only a server does. */
const OF_SERVER =
  /\[conn(?:_id)?=[1-9]|\[(?:gc_worker|expensivequery|servermemorylimit|memoryusagealarm|memory_usage_alarm)\.go:|\[[\w.]+\.go:\d+\]\s*\["?(?:new connection|command dispatched failed|expensive_query|server is running MySQL)/;

/** Source files and words of other programs, for an excerpt without a banner. */
const OF_OTHERS: readonly (readonly [sign: RegExp, program: string])[] = [
  [/\[[\w.-]+\.rs:\d+\]/, 'TiKV'],
  [/\[[\w.-]+\.(?:cpp|cc|h):\d+\]/, 'TiFlash'],
  [
    /\["?(?:tidb lightning|the whole procedure|restore (?:file|engine|all tables))/,
    'TiDB Lightning',
  ],
  [/\[dump\.go:|\["?dump(?:ling|ing| failed| data)/, 'Dumpling'],
  [/\[collector\.go:|\["?(?:(?:Full|Database|Table) (?:[bB]ackup|[rR]estore)|br failed)/, 'BR'],
  [/\[changefeed(?:ID)?=|\[(?:changefeed|capture|processor)\.go:/, 'TiCDC'],
  [/\[unit="|\[(?:syncer|subtask|relay)\.go:/, 'DM'],
  [/\[(?:grpc_service|operator_controller|coordinator|etcdutil|member)\.go:/, 'PD'],
];

/** Source files of TiDB's SQL layer. BR runs them too. */
const OF_SQL_LAYER =
  /\[(?:domain|session|tidb|adapter|set|ddl|ddl_worker|job_worker|job_scheduler|schema_validator|refresher|autoanalyze|coprocessor|sysvar_cache)\.go:\d+\]/;

/** The level, the source file, the message and the first fields are within this many characters. */
const HEAD_CHARS = 250;

/** The program that a message announces; undefined if it is no banner. */
export function programOfBanner(message: string): string | undefined {
  const words = /^Welcome\s*to\s*(.*)/.exec(message)?.[1]?.trim();
  if (!words) return undefined;
  return BANNERS.find(([pattern]) => pattern.test(words))?.[1] ?? words.replace(/\.$/, '');
}

export function isTool(program: string | undefined): boolean {
  return TOOLS.some((tool) => tool === program);
}

export class LogWriter {
  private isServer = false;
  private isRelayed = false;
  private announced: string | undefined;
  private other: string | undefined;
  private hasSqlLayer = false;

  /** Empty if no entry shows it. A file with the entries of TiDB and of others is TiDB's. */
  get name(): string {
    if (this.isRelayed) return 'tipocket';
    if (this.isServer) return TIDB;
    return this.announced ?? this.other ?? (this.hasSqlLayer ? TIDB : '');
  }

  /** The entries are only those that tipocket has picked from the logs of servers. */
  markRelayed(): void {
    this.isRelayed = true;
  }

  /** Takes a line with an entry at `head`. */
  take(line: string, head: number): void {
    if (this.isServer) return;
    const text = line.slice(head, head + HEAD_CHARS).replaceAll(/\\"|""/g, '"');
    const program = programOfBanner(/:\d+\]\s*\["(Welcome[^"]{1,60})"/.exec(text)?.[1] ?? '');
    this.isServer = program === TIDB || OF_SERVER.test(text);
    this.announced ??= program;
    this.other ??= OF_OTHERS.find(([sign]) => sign.test(text))?.[1];
    this.hasSqlLayer ||= OF_SQL_LAYER.test(text);
  }
}
