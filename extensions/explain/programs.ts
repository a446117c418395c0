/**
 * The programs that share TiDB's log format or its code, and the stacks and process names that only
 * one of them has. Sources: the repositories `tidb`, `tiflow` and `tiproxy` of PingCAP.
 */

export const TIDB = 'TiDB';
export const LIGHTNING = 'TiDB Lightning';

/** Only the death of one of these is a dead server. */
export function isServer(program: string | undefined): boolean {
  return [TIDB, 'TiKV', 'PD', 'TiFlash'].some((server) => server === program);
}

/** `tidb-server` or the unit `tidb-4000.service`, but not `tidb-lightning` or `tidb-dashboard`. */
export function isTidbProcess(name: string): boolean {
  return /^tidb(?:[-_]server.*|[-_@]?\d.*|\.\w+)?$/.test(name);
}

/** The pod, host or file of a server: `basic-tikv-0`, `tidb.log`, `pd_stderr.log`. */
export function isNameOfServer(name: string): boolean {
  return /\b(?:tidb|tikv|pd|tiflash)(?:-\d|-server|_stderr|\.log|$)/.test(name);
}

/** The first match counts, because each program also runs code of some that follow it. */
const OWN_CODE: readonly (readonly [frame: RegExp, program: string])[] = [
  [/pingcap\/tiproxy\b/, 'TiProxy'],
  [/pingcap\/(?:tiflow\/(?:cmd\/)?cdc|ticdc)\b/, 'TiCDC'],
  [/pingcap\/(?:tiflow\/(?:cmd\/)?)?dm\b/, 'DM'],
  [/sync_diff_inspector/, 'sync-diff-inspector'],
  [/pingcap\/tiflow\b/, 'TiCDC or DM'],
  [/pingcap\/tidb-binlog\b/, 'TiDB Binlog'],
  [/pingcap\/tidb-operator\b/, 'TiDB Operator'],
  [/pingcap\/ng[-_]monitoring\b/, 'NgMonitoring'],
  [/pingcap\/tiup\b/, 'TiUP'],
  [/\/tidb-server\/main\.go|pingcap\/tidb\/(?:pkg\/)?server\.|\(\*BRIEExec\)/, TIDB],
  [/pingcap\/(?:tidb\/)?dumpling\/|\/cmd\/dumpling\//, 'Dumpling'],
  [
    /pingcap\/tidb[-/]lightning\/|\/cmd\/tidb-lightning\/|br\/pkg\/lightning(?:\/importer|\/restore)?\./,
    LIGHTNING,
  ],
  [/\/cmd\/br\/|br\/pkg\/gluetidb\./, 'BR'],
  [/tikv\/pd\/(?:server|pkg|cmd)\b|\/cmd\/pd-server\//, 'PD'],
  [/\b(?:components|cmd|tikv[\w-]*)\/\S*\.rs:\d|\b(?:tikv\w*|raftstore)::/, 'TiKV'],
];

/** TiDB runs these for `IMPORT INTO`, `ADD INDEX`, `BACKUP` and `RESTORE`. */
const SHARED_CODE: readonly (readonly [frame: RegExp, programs: string])[] = [
  [/pingcap\/tidb\/(?:br\/)?pkg\/lightning\//, `${LIGHTNING} or ${TIDB}`],
  [/pingcap\/(?:tidb\/)?br\//, `BR, ${LIGHTNING} or ${TIDB}`],
];

/** Work that no tool does with the libraries above. */
const SERVER_CODE = /pingcap\/tidb\/(?:pkg\/)?(?:executor|ddl|disttask|dxf|session|domain)[./]/;
/** Many other programs use TiDB's parser. */
const TIDB_CODE = /pingcap\/tidb\/(?!(?:pkg\/)?parser\b)/;

/** The program whose stack is in a text; undefined if several programs run that code. */
export function programOfStack(text: string): string | undefined {
  return OWN_CODE.find(([frame]) => frame.test(text))?.[1];
}

/** The programs that run the code of a stack; undefined if it has none of TiDB's repository. */
export function candidatesOfStack(text: string): string | undefined {
  // BR runs TiDB's DDL, and TiDB runs BR's tasks.
  if (/br\/pkg\/(?:task|restore|backup)\b/.test(text)) return `BR or ${TIDB}`;
  if (SERVER_CODE.test(text)) return TIDB;
  const shared = SHARED_CODE.find(([frame]) => frame.test(text))?.[1];
  return shared ?? (TIDB_CODE.test(text) ? TIDB : undefined);
}
