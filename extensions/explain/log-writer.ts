/**
 * Finds out which program wrote a log. TiDB's tools and the other servers share its format, and
 * TiDB, Lightning and BR even run parts of each other's code. So a banner, or an entry that only a
 * TiDB server writes, counts for more than the name of a source file.
 */

import { LIGHTNING, programOfStack, TIDB } from './programs.ts';

/** The words after "Welcome to". The first match counts. */
const BANNERS: readonly (readonly [words: RegExp, program: string])[] = [
  [/lightning/i, LIGHTNING],
  [/dumpling/i, 'Dumpling'],
  [/Backup|\bBR\b/, 'BR'],
  [/CDC/, 'TiCDC'],
  [/^dm/i, 'DM'],
  [/Placement|Dashboard/, 'PD'],
  [/^TiDB\.?$/, TIDB],
];

/** Entries about the connections of clients, and about work that only a server does. */
const OF_SERVER =
  /\]\s*\[conn(?:_id)?=[1-9]|\[(?:gc_worker|expensivequery|servermemorylimit|memoryusagealarm|memory_usage_alarm)\.go:|\[[\w.]+\.go:\d+\]\s*\["?(?:new connection|command dispatched failed|expensive_query|server is running MySQL)/;

/**
 * What only one other program logs, for an excerpt without a banner. A file name such as
 * `syncer.go` or `collector.go` is no evidence, because TiDB has such a file too. An earlier row
 * outranks a later one: DM runs Dumpling and Lightning, and TiFlash runs a part of TiKV.
 */
const OF_OTHERS: readonly (readonly [sign: RegExp, program: string])[] = [
  [/\[[\w.-]+\.(?:cpp|cc|h):\d+\]/, 'TiFlash'],
  [/\[[\w.-]+\.rs:\d+\]/, 'TiKV'],
  [/\[[A-Z]+\]\s*\[main(?:\.[\w.]+)?\]\s*\[[\w-]+\/[\w.-]+\.go:/, 'TiProxy'],
  [
    /\[unit="?(?:binlog replication|dump|load|lightning-load|task check|continuous validator)\b|\[relay\.go:/,
    'DM',
  ],
  // BR and Lightning name a changefeed in `cdc.go`, if it conflicts with their work.
  [/^(?!.*\[cdc\.go:).*\]\s*\[(?:changefeed(?:ID)?|captureID)=|\[changefeed\.go:/, 'TiCDC'],
  [
    /\]\s*\["(?:tidb lightning|the whole procedure|restore (?:file|engine|all tables data) )/,
    LIGHTNING,
  ],
  [
    /\]\s*\["(?:dumpling |begin to run Dump|dump data successfully|dump failed error|finish dumping table)/,
    'Dumpling',
  ],
  [/\]\s*\["(?:(?:Full|Data[bB]ase|Table|Raw|Txn) (?:[bB]ackup|[rR]estore)|br failed)/, 'BR'],
  [/\[(?:grpc_service|operator_controller|cluster_worker)\.go:/, 'PD'],
];

/** Source files and the DDL entries of TiDB's SQL layer. BR runs them too. */
const OF_SQL_LAYER =
  /\[(?:domain|session|adapter|set|ddl|ddl_worker|job_worker|job_scheduler|schema_validator|refresher|autoanalyze|coprocessor|sysvar_cache)\.go:\d+\]|\[category=ddl|\["\[ddl\]/;

/** The level, the source file, the message and the first fields are within this many characters. */
const HEAD_CHARS = 250;

/** The program that a message announces; undefined if it is no banner. */
export function programOfBanner(message: string): string | undefined {
  const words = /^Welcome\s*to\s*(.*)/.exec(message)?.[1]?.trim();
  if (!words) return undefined;
  return BANNERS.find(([pattern]) => pattern.test(words))?.[1] ?? words.replace(/\.$/, '');
}

export class LogWriter {
  private isServer = false;
  private isRelayed = false;
  private announced: string | undefined;
  /** The first row of `OF_OTHERS` that has matched. */
  private other = OF_OTHERS.length;
  private crashed: string | undefined;
  private hasSqlLayer = false;

  /** Empty if no entry shows it. A file with the entries of TiDB and of others is TiDB's. */
  get name(): string {
    if (this.isRelayed) return 'tipocket';
    if (this.isServer) return TIDB;
    const named = this.announced ?? OF_OTHERS[this.other]?.[1] ?? this.crashed;
    return named ?? (this.hasSqlLayer ? TIDB : '');
  }

  /** The entries are only those that tipocket has picked from the logs of servers. */
  markRelayed(): void {
    this.isRelayed = true;
  }

  /** Takes a line with an entry at `head`. */
  take(line: string, head: number): void {
    if (this.isServer) return;
    const text = line.slice(head, head + HEAD_CHARS).replaceAll(/\\"|""/g, '"');
    const program = programOfBanner(
      /:\d+\]\s*\["?(Welcome[^"\]]{1,60})["\]]/.exec(text)?.[1] ?? '',
    );
    this.isServer = program === TIDB || OF_SERVER.test(text);
    this.announced ??= program;
    const other = OF_OTHERS.findIndex(([sign], at) => at < this.other && sign.test(text));
    if (other >= 0) this.other = other;
    this.hasSqlLayer ||= OF_SQL_LAYER.test(text);
  }

  /** Takes the stack of a crash or a panic. */
  takeStack(stack: string): void {
    this.crashed ??= programOfStack(stack);
  }
}
