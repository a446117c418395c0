import { logsQuotaPanic } from '../../checker/errors/errors.ts';
import { ERROR_FIELDS, type LogEntry, withoutSpaces } from '../../runner/logs/log-entry.ts';

/** The limit that a statement reached. `spill`: its temporary file could not be used. */
export type ReachedLimit =
  | 'quota'
  | 'server'
  | 'server quota'
  | 'arbitrator'
  | 'analyze'
  | 'disk'
  | 'spill'
  | 'transaction'
  | 'entry'
  | 'tiflash';

/** An error that denies a statement memory or temporary disk space. */
export interface LimitError {
  readonly limit: ReachedLimit;
  /** Whether it is known to be a session panic, and no clean cancellation. */
  readonly isPanic: boolean;
  /** Whether a MySQL driver formatted it, so that the log is a client's. */
  readonly isFromClient: boolean;
  /** The first line of the error. */
  readonly text: string;
  readonly connection: string | undefined;
  /** Whether an internal session raised it, which may work for a user's statement. */
  readonly isInternal?: boolean;
}

const FILE_ERROR =
  /nosuchfile|nospaceleft|permissiondenied|toomanyopenfiles|read-onlyfile|diskquota|input\/output|filetoolarge|alreadyclosed|notadirectory/;

/** Error texts without their spaces. The first match counts. */
const ERRORS: readonly (readonly [text: RegExp, limit: ReachedLimit])[] = [
  [/OutOfMemoryQuota!/, 'quota'],
  [/OutOfGlobalMemoryLimit!/, 'server quota'],
  [/OutOfGlobalAnalyzeMemoryLimit!/, 'analyze'],
  [/OutOfGlobalStorageQuota!|OutOfQuotaForLocalTemporarySpace!/, 'disk'],
  [/:8176\]|memorylimitforthetidb-server/, 'server'],
  [/:8175\]|exceedingtheallowedmemorylimit/, 'quota'],
  // ANALYZE appends this to the error of any other limit. Source: TiDB `getAnalyzePanicErr`.
  [/analyzepanicduetomemoryquota/, 'analyze'],
  [/arbitrator.*KILL\(out-of-memory\)/, 'server'],
  [/:8180\]|bytheglobalmemoryarbitrator/, 'arbitrator'],
  [/:8004\]|[Tt]ransactionistoolarge|txntoolarge,size/, 'transaction'],
  [/:8025\]|entry(?:size)?toolarge,(?:themaxentrysize|size)/, 'entry'],
  [/Memorylimit(?:\([a-z]+\))?exceeded|Memorytrackeraccuracy/, 'tiflash'],
  [new RegExp(`(?:tmp-storage|InDisk).*(?:${FILE_ERROR.source})`), 'spill'],
];

/** A cheap filter: a word of each error above, or of a stack that implies one. */
const MAY_HAVE_ERROR =
  /(?:Quota|Limit|Space)!|:81\d\d\]|tidb-server|exceed|arbitrator|accuracy|tmp-storage|InDisk|OnExceed|too ?large/;
/** `Error 8175 (HY000): `, `(8175, '`, `errno: 1105` and JDBC's exceptions. */
const DRIVER_FORMAT =
  /\berr(?:or|no)\W{0,3}(?:1105|8004|8025|81\d\d)\b|\((?:1105|8004|8025|81\d\d),|SQL\w*Exception/i;

/** The rest of a longer error is its stack. */
const ERROR_CHARS = 2000;

/** The errors of an entry, and last its message, which may contain one too. */
export function errorsIn(entry: LogEntry): string[] {
  const errors = [...ERROR_FIELDS.map((name) => entry.text(name)), entry.message];
  return errors.filter((error) => error !== undefined).map((error) => error.slice(0, ERROR_CHARS));
}

export function limitErrorIn(entry: LogEntry): LimitError | undefined {
  if (!entry.has(MAY_HAVE_ERROR)) return undefined;
  for (const error of errorsIn(entry)) {
    const found = parseLimitError(error);
    if (found !== undefined) return found;
  }
  // Some workers log only their stack. The global limits have another action.
  if (!/\(\*PanicOnExceed\)/.test(entry.text('stack', 'stack trace') ?? '')) return undefined;
  if (entry.has(/runtime error/)) return undefined;
  return {
    limit: 'quota',
    // Later versions have the same stack for a clean cancellation, and moved it to `pkg/` in v7.4.
    isPanic: !entry.has(/pkg\/util\/memory/),
    isFromClient: false,
    text: '',
    connection: undefined,
  };
}

export function parseLimitError(error: string): LimitError | undefined {
  if (!MAY_HAVE_ERROR.test(error)) return undefined;
  const compact = withoutSpaces(error.slice(0, ERROR_CHARS));
  const limit = ERRORS.find(([pattern]) => pattern.test(compact))?.[1];
  if (limit === undefined) return undefined;
  const connection = /\[conn(?:_id)?=(\d+)\]/.exec(compact)?.[1];
  return {
    limit,
    isPanic: logsQuotaPanic(compact),
    isFromClient: DRIVER_FORMAT.test(firstLine(error)),
    text: firstLine(error),
    ...(connection === '0' ? { connection: undefined, isInternal: true } : { connection }),
  };
}

/** An error of a local file, which is that of a spill only if other entries show one. */
export function fileErrorIn(entry: LogEntry): LimitError | undefined {
  const text = firstLine(entry.text('err') ?? '');
  const isLocal = /^(?:open|write|read|mkdir|stat) \//.test(text);
  if (!isLocal || !FILE_ERROR.test(withoutSpaces(text))) return undefined;
  return { limit: 'spill', isPanic: false, isFromClient: false, text, connection: undefined };
}

function firstLine(error: string): string {
  const [first = ''] = error.replace(/^"|"$/g, '').split(/\n|\\n/);
  return first.trim();
}
