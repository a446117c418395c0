import { count, counted } from '../../base/counted.ts';
import { formatCommand } from '../../base/format-command.ts';
import { parseTidbSize } from '../../base/size.ts';
import { span } from '../../base/virtual-time.ts';
import { shortened } from '../../reports/terminal/terminal.ts';
import { bytes } from '../../reports/wording/wording.ts';
import type { LoggedBreach } from './breach.ts';
import type { EntryKind } from './entry-kind.ts';
import type { Incident } from './incident.ts';
import type { ReachedLimit } from './limit-error.ts';
import { losesSession, runtimeErrorOf } from './logged-violations.ts';

/** Describes a breach, without any figure or ending that the log does not have. */

type Line = readonly [label: string, text: string];
type Ending = Incident['ending'];

const ERROR_CHARS = 400;
const INFERRED = 'some of these entries name no connection, and were matched by time and quota';

const MEASURE = formatCommand('quota', ['query.sql'], { target: { placeholder: 'mysql://…' } });

/** A bug that is recognisable by its stack trace. */
const KNOWN_CRASH: readonly Line[] = [
  ['known bug', 'a quota breach in an index merge crashes v6.5.0 (tidb#40877)'],
  ['try', 'upgrade to v6.5.1 or later; until then, add the hint NO_INDEX_MERGE()'],
];

export function breachIncident(breach: LoggedBreach, node: string): Incident {
  const { connection, sql, digest, crash, first } = breach;
  const ending = endingOf(breach);
  const subject = connection === '' ? 'a statement' : `connection ${connection}`;
  const isKnownCrash = crash?.text('text')?.includes('indexMergeTableScanWorker') === true;
  const lines: Line[] = [
    ['statement', sql.replace(/\s+/g, ' ').trim()],
    ['client', client(breach)],
    ['progress', progress(breach)],
    ...serverMemory(breach),
    ...timeline(breach),
    ['bug', bugOf(breach) ?? ''],
    ['note', breach.hasInferredEntries ? INFERRED : ''],
    ...(isKnownCrash ? KNOWN_CRASH : []),
    ['end', end(breach, ending)],
    ...advice(breach, ending).map((text): Line => ['try', text]),
  ];
  const title = `${subject} ${causeOf(breach)}${resultOf(breach, ending)}`;
  const story = lines.filter(([, text]) => text !== '');
  return { time: first.time, node, digest, ending, title, story };
}

/** The value of a panic that was no cancellation. */
function bugOf({ panics, failure }: LoggedBreach): string | undefined {
  const panic = panics.find((each) => !losesSession(each));
  return panic ? shortened(panic.value || panic.message, ERROR_CHARS) : runtimeErrorOf(failure);
}

function hasBug(breach: LoggedBreach): boolean {
  return breach.panics.length > 0 || bugOf(breach) !== undefined;
}

function limitOf({ selection, error, steps }: LoggedBreach): ReachedLimit {
  if (selection !== undefined) return 'server';
  return error?.limit ?? (steps.has('spill failed') ? 'spill' : 'quota');
}

export function endingOf(breach: LoggedBreach): Ending {
  const { crash, error, failure, hasEnded, steps } = breach;
  const limit = limitOf(breach);
  if (crash !== undefined) return 'crashed';
  if (breach.isHung) return 'hung';
  if (hasBug(breach)) return 'panicked';
  if (limit === 'server' || limit === 'server quota') return hasEnded ? 'killed' : 'unknown';
  if (error?.isPanic === true && (hasEnded || steps.has('worker panic'))) return 'panicked';
  if (!hasEnded) return 'unknown';
  if (['spill', 'tiflash', 'transaction', 'entry'].includes(limit)) return 'failed';
  if (error !== undefined) return 'cancelled';
  return failure === undefined ? 'answered' : 'failed';
}

const CAUSES: Readonly<Record<ReachedLimit, string>> = {
  quota: 'exceeded its memory quota',
  server: "was selected as the victim of the server's memory limit",
  'server quota': 'reached the limit server-memory-quota',
  arbitrator: 'was denied memory by the global memory arbitrator',
  analyze: 'exceeded tidb_mem_quota_analyze',
  disk: 'exceeded tmp-storage-quota while spilling',
  spill: 'could not spill to its temporary file',
  transaction: 'exceeded txn-total-size-limit',
  entry: 'wrote a row or an index entry above txn-entry-size-limit',
  tiflash: "exceeded TiFlash's memory limit",
};

function causeOf(breach: LoggedBreach): string {
  if (breach.hasNoLimit)
    return breach.peak > 0 ? `held ${bytes(breach.peak)}` : 'reached no logged limit';
  const limit = limitOf(breach);
  if (limit === 'spill' && hasBug(breach)) return 'was spilling to disk';
  const tiflash = /(?:maximum|data computing) ?: (.*)/.exec(breach.error?.text ?? '')?.[1];
  const sizes: Partial<Record<ReachedLimit, number | undefined>> = {
    quota: breach.quota,
    server: breach.serverLimit,
    tiflash: parseTidbSize(tiflash ?? ''),
  };
  const size = sizes[limit] ?? 0;
  return size > 0 ? `${CAUSES[limit]} (${bytes(size)})` : CAUSES[limit];
}

function resultOf(breach: LoggedBreach, ending: Ending): string {
  const { error, failure, outcome, survivedMs, hungMs } = breach;
  switch (ending) {
    case 'answered':
      return breach.hasNoLimit ? '' : ', and no error was logged';
    case 'cancelled':
      return ' and was cancelled';
    case 'killed':
      return error?.isPanic === true ? ' and was killed with a panic' : ' and was killed';
    case 'panicked':
      if (breach.panics.some(losesSession)) return ' and ended in a session panic';
      return bugOf(breach) === undefined ? ' and panicked' : ' and hit a runtime error';
    case 'crashed':
      return ' and crashed the server';
    case 'hung':
      return ` and never ended: it was still running ${span(hungMs * 1000)} after it was stopped`;
    case 'failed':
      if (error !== undefined) return ' and failed';
      return failure?.text('err') === undefined
        ? ' and failed with an error that is truncated in the log'
        : ' and failed with another error';
    default:
      if (survivedMs > 0) return `, and was still running ${span(survivedMs * 1000)} later`;
      if (outcome === 'server ended') return ', and then the server ended';
      return breach.hasNoLimit ? '' : ', and its end is not in the log';
  }
}

function client({ failure, progress: entry }: LoggedBreach): string {
  const [, address, name] =
    /addr:(\S+).*user:([^\s,]*)/.exec(failure?.text('connInfo') ?? '') ?? [];
  const user = name ?? entry?.text('user') ?? '';
  const from = address === undefined ? '' : ` from ${address}`;
  const isInTransaction = user !== '' && /inTxn:1/.test(failure?.text('status') ?? '');
  return `${user}${from}${isInTransaction ? ', in an open transaction' : ''}`;
}

function progress({ progress: entry }: LoggedBreach): string {
  const seconds = entry?.number('cost_time');
  const keys = entry?.number('total_keys') ?? 0;
  const tasks = entry?.number('num_cop_tasks');
  const peak = entry?.bytes('mem_max');
  const parts = [
    seconds !== undefined && `running for ${span(seconds * 1e6)}`,
    keys > 0 && `${count(keys)} keys read`,
    tasks !== undefined && counted(tasks, 'coprocessor task'),
    peak !== undefined && `peak memory ${bytes(peak)}`,
  ];
  return parts.filter(Boolean).join(', ');
}

/** The memory of a server that was over its limit, and the share of its victim. */
function serverMemory({ selection, risk, peak, isSmallVictim }: LoggedBreach): Line[] {
  const victim = selection?.number('sql memory usage', 'mem-used') ?? peak;
  if (selection === undefined || victim === 0) return [];
  const held = selection.number('heap inuse') ?? risk?.number('heap-inuse');
  const server = held === undefined ? '' : `the server held ${bytes(held)}, `;
  const note = 'that is a small share: other statements or caches held the rest';
  return [
    ['memory', `${server}this statement ${bytes(victim)}, the most of any`],
    ['note', isSmallVictim ? note : ''],
  ];
}

/** In the order in which steps with the same timestamp occur. */
const STEPS: Readonly<Partial<Record<EntryKind, string | ((breach: LoggedBreach) => string)>>> = {
  throttled,
  delegated: 'no reader is left to stop, so the next action runs',
  'rows spilled': 'rows spill to disk',
  'groups spilled': 'aggregation groups spill to disk',
  'spill failed': 'the spill fails',
  victim: 'the server exceeds its limit and selects this statement',
  'victim running': ({ survivedMs }) => `the server cannot kill it for ${span(survivedMs * 1000)}`,
  'kill initiated': 'the server sends the kill signal',
  'worker panic': 'a worker of the statement panics with the limit error',
  'victim ended': 'the server confirms that it has ended',
};

/** Each step with its time after the first entry. */
function timeline(breach: LoggedBreach): Line[] {
  const steps = Object.entries(STEPS).flatMap(([kind, text]): [number, string][] => {
    const ms = breach.steps.get(kind as EntryKind);
    return ms === undefined ? [] : [[ms, typeof text === 'string' ? text : text(breach)]];
  });
  if (breach.hungMs > 0) steps.push([breach.runningMs, 'it is still running']);
  steps.sort(([a], [b]) => a - b);
  return steps.map(([ms, text]) => [`+${((ms - breach.fromMs) / 1000).toFixed(1)} s`, text]);
}

function throttled({ throttles }: LoggedBreach): string {
  const runs = throttles.toSorted((a, b) => a.first.ms - b.first.ms);
  const [first, last] = [runs[0]?.first, runs.at(-1)?.last];
  // TiDB logs the count before it lowers it. Source: `rateLimitAction` in `store/copr`.
  const before = last?.number('remaining token count');
  const total = first?.number('total token count');
  const [from, to] = [first, last].map((entry) => bytes(entry?.number('consumed') ?? 0));
  const readers = runs.reduce((sum, run) => sum + run.count, 0);
  const rest =
    before === undefined || total === undefined ? '' : `, ${before - 1} of ${total} left`;
  const held = from === to ? `${from} held` : `from ${from} to ${to} held`;
  return `throttled: ${counted(readers, 'reader')} stopped${rest}; ${held}`;
}

function end(breach: LoggedBreach, ending: Ending): string {
  const { failure, error, outcome, steps } = breach;
  const logged = failure?.text('err')?.split('\n')[0]?.trim() ?? error?.text ?? '';
  const text = shortened(logged, ERROR_CHARS);
  if (ending === 'crashed') return text;
  if (breach.panics.some(losesSession)) return `the server closed the connection after: ${text}`;
  if (failure !== undefined) return `the client received: ${text || 'an error'}`;
  if (steps.has('client error')) return `a client reported: ${text}`;
  const signal = text === '' ? '' : `; the logged error was: ${text}`;
  if (outcome === 'connection continued') return `its connection ran another statement${signal}`;
  if (breach.hasEnded) return `the response to the client is not in the log${signal}`;
  if (breach.hasNoLimit) return 'not in the log, nor whether this exceeded its quota';
  return `not in the log${signal}`;
}

const LOWER_SAMPLE_RATE = 'a lower sample rate (ANALYZE … WITH 0.1 SAMPLERATE)';

const REMEDIES: Readonly<Partial<Record<ReachedLimit, string>>> = {
  analyze: `${LOWER_SAMPLE_RATE}, or a higher quota`,
  disk: 'a higher tmp-storage-quota, or a higher tidb_mem_quota_query so that it spills less',
  spill: 'check that tmp-storage-path exists, is writable and has free space',
  transaction:
    'smaller transactions, or a higher performance.txn-total-size-limit in the configuration',
  entry: 'smaller rows, or a higher performance.txn-entry-size-limit in the configuration',
  tiflash: "TiFlash's max_memory_usage settings; tidb_mem_quota_query does not raise that limit",
};

function advice(breach: LoggedBreach, ending: Ending): string[] {
  const { sql, peak, error, serverLimit } = breach;
  if (ending === 'hung') return ['report it as a TiDB bug, with a goroutine dump of the server'];
  if (hasBug(breach)) {
    const reason = breach.hasNoLimit ? '' : ': a breach should not cause this error';
    return [`report it as a TiDB bug, with the stack trace${reason}`];
  }
  if (ending === 'killed' && serverLimit !== undefined && peak > 0 && !breach.isSmallVictim) {
    const sooner = `tidb_mem_quota_query below ${bytes(peak)}, which spills or cancels it sooner`;
    return [`a tidb_server_memory_limit above ${bytes(serverLimit)}, or a ${sooner}`];
  }
  const limit = limitOf(breach);
  if (limit === 'server' && /analyze panic/.test(error?.text ?? ''))
    return [`${LOWER_SAMPLE_RATE}, or a higher tidb_server_memory_limit`];
  const remedy = REMEDIES[limit];
  if (remedy !== undefined) return [remedy];
  if (ending === 'crashed' || limit !== 'quota' || error === undefined) return [];
  const isGrouped = ending === 'panicked' && /group by|distinct/i.test(sql);
  // A log that has the breach and the failure would also have had a spill.
  const mayLackSpill = !breach.canSpill && breach.progress && breach.failure;
  const lowerBound = `the ${bytes(peak)} that it held when it was stopped is only a lower bound`;
  return [
    peak > 0 && `a higher tidb_mem_quota_query: ${lowerBound}`,
    `to measure the quota that a SELECT needs: ${MEASURE}`,
    isGrouped && 'tidb_executor_concurrency = 1: before v8.0, only a serial HashAgg spills',
    mayLackSpill && 'tidb_enable_tmp_storage_on_oom = ON, if it is off: no spill was logged',
  ].filter((text) => typeof text === 'string');
}
