import { span } from '../../reports/virtual-time.ts';
import { bytes, count, counted } from '../../reports/wording.ts';
import type { Breach } from './breach.ts';
import type { Incident } from './incident.ts';
import type { Limit, Sign } from './signs.ts';

/** The story of a statement in words. It has no figure and no end that the log does not tell. */

type Line = readonly [label: string, text: string];
type Ending = Incident['ending'];

export function breachIncident(breach: Breach, node: string): Incident {
  const { connection, sql, digest, crash, first } = breach;
  const ending = endingOf(breach);
  const subject = connection === '' ? 'a statement' : `connection ${connection}`;
  const isKnown = crash?.text('text')?.includes('indexMergeTableScanWorker') === true;
  const lines: Line[] = [
    ['statement', sql.replace(/\s+/g, ' ').trim()],
    ['asked by', client(breach)],
    ['by then', effort(breach)],
    ...memory(breach),
    ...course(breach),
    ...(isKnown ? KNOWN_CRASH : []),
    ['end', end(breach, ending)],
    ...advice(breach, ending).map((text): Line => ['try', text]),
  ];
  const title = `${subject} ${titleOf(breach, ending)}`;
  const story = lines.filter(([, text]) => text !== '');
  return { time: first.time, node, digest, ending, title, story };
}

/** A defect of one version that is known by its trace. */
const KNOWN_CRASH: readonly Line[] = [
  ['known', 'a breach of the quota in an index merge ends v6.5.0 (tidb#40877)'],
  ['try', 'upgrade to v6.5.1 or later; until then NO_INDEX_MERGE() in the statement'],
];

export function endingOf({ crash, choice, refusal, failure, outcome, steps }: Breach): Ending {
  if (crash !== undefined) return 'crashed';
  if (choice !== undefined || refusal?.limit === 'server' || refusal?.limit === 'server quota') {
    return refusal || failure || steps.has('victim ended') ? 'killed' : 'unknown';
  }
  if (refusal !== undefined) {
    return refusal.isTyped || refusal.limit !== 'quota' ? 'cancelled' : 'panicked';
  }
  if (failure !== undefined) return 'failed';
  return outcome === 'went on' ? 'answered' : 'unknown';
}

const ENDINGS: Readonly<Partial<Record<Ending, string>>> = {
  answered: 'and came through',
  cancelled: 'and was cancelled with an error of its own',
  panicked: 'and ended in a panic',
  crashed: 'and took the server with it',
  failed: 'and ended with another error',
};

const BY_LIMIT: Readonly<Partial<Record<Limit, string>>> = {
  server: 'was killed because the server reached its memory limit',
  'server quota': 'was killed because the server reached its server-memory-quota',
  arbitrator: 'was cancelled because the server had no memory left to promise',
  analyze: 'was cancelled because ANALYZE went over tidb_mem_quota_analyze',
  disk: 'was cancelled because it went over the quota for temporary disk space',
};

function titleOf(breach: Breach, ending: Ending): string {
  const { choice, refusal, livedMs, failure, outcome, quota } = breach;
  const limit = choice === undefined ? (refusal?.limit ?? 'quota') : 'server';
  const most = limit === 'quota' ? quota : choice === undefined ? 0 : (breach.serverLimit ?? 0);
  const size = most > 0 ? ` (${bytes(most)})` : '';
  if (ending === 'failed' && failure?.text('err') === undefined) {
    return `went over its quota and failed${size}, by an error that is cut off in the log`;
  }
  if (ending === 'unknown' && choice !== undefined) {
    const ended = outcome === 'server ended' ? 'but the server ended first' : END_UNKNOWN;
    const then = livedMs > 0 ? `and still ran ${span(livedMs * 1000)} later` : ended;
    return `was to be killed because the server reached its memory limit${size}, ${then}`;
  }
  if (ending === 'unknown') return `went over its quota${size}, ${END_UNKNOWN}`;
  const byLimit = ending === 'crashed' ? undefined : BY_LIMIT[limit];
  return `${byLimit ?? `went over its quota ${ENDINGS[ending]}`}${size}`;
}
const END_UNKNOWN = 'and its end is not in the log';

function client({ failure, effort: work }: Breach): string {
  const [, address, name] =
    /addr:(\S+).*user:([^\s,]*)/.exec(failure?.text('connInfo') ?? '') ?? [];
  const user = name ?? work?.text('user') ?? '';
  const from = address === undefined ? '' : ` from ${address}`;
  const isOpen = user !== '' && /inTxn:1/.test(failure?.text('status') ?? '');
  return `${user}${from}${isOpen ? ', in an open transaction' : ''}`;
}

function effort({ effort: work }: Breach): string {
  const figures: readonly (readonly [string, (figure: number) => string])[] = [
    ['cost_time', (seconds) => `it had run for ${span(seconds * 1e6)}`],
    ['total_keys', (keys) => (keys > 0 ? `${count(keys)} keys read` : '')],
    ['num_cop_tasks', (tasks) => `${count(tasks)} coprocessor tasks`],
    ['mem_max', (held) => `${bytes(held)} held at most`],
  ];
  const parts = figures.map(([name, tell]) => {
    const figure = work?.number(name);
    return figure === undefined ? '' : tell(figure);
  });
  return parts.filter((part) => part !== '').join(', ');
}

/** The memory of a server that was over its limit, and the part of its victim. */
function memory({ choice, risk, most, isSmallVictim }: Breach): Line[] {
  const victim = choice?.number('sql memory usage', 'mem-used') ?? most;
  if (choice === undefined || victim === 0) return [];
  const held = choice.number('heap inuse') ?? risk?.number('heap-inuse');
  const all = held === undefined ? '' : `the server held ${bytes(held)}, `;
  const but = 'that is a small part: other statements, or caches, held the rest';
  return [
    ['memory', `${all}this statement ${bytes(victim)}, the most of all`],
    ['but', isSmallVictim ? but : ''],
  ];
}

const STEPS: Readonly<Partial<Record<Sign, string | ((breach: Breach) => string)>>> = {
  throttled,
  delegated: 'no reader left to stop: the next action is asked',
  'rows spilled': 'rows are written to disk',
  'groups spilled': 'groups are written to disk',
  victim: 'the server is over its limit and picks this statement',
  'victim lives': ({ livedMs }) => `the server could not end it for ${span(livedMs * 1000)}`,
  'asked to end': 'the server asks the statement to end',
  refused: 'still over: a worker of the statement panics',
  'victim ended': 'the server has seen it end',
};

/** Throttle, spill and panic, each with its time after the first action. */
function course(breach: Breach): Line[] {
  const steps = [...breach.steps].sort(([, a], [, b]) => a - b);
  return steps.map(([sign, ms]) => {
    const text = STEPS[sign] ?? '';
    const after = `+${((ms - breach.fromMs) / 1000).toFixed(1)} s`;
    return [after, typeof text === 'string' ? text : text(breach)];
  });
}

function throttled({ stopped }: Breach): string {
  const runs = stopped.toSorted((a, b) => a.first.ms - b.first.ms);
  const [first, last] = [runs[0]?.first, runs.at(-1)?.last];
  const left = last?.number('remaining token count');
  const total = first?.number('total token count');
  const [from, to] = [first, last].map((entry) => bytes(entry?.number('consumed') ?? 0));
  const readers = runs.reduce((sum, run) => sum + run.count, 0);
  const rest = left === undefined || total === undefined ? '' : `, ${left} of ${total} left`;
  const held = from === to ? `${from} held` : `from ${from} to ${to} held`;
  return `throttled: ${counted(readers, 'reader')} stopped${rest}; ${held}`;
}

function end({ failure, refusal, outcome, steps }: Breach, ending: Ending): string {
  const error = failure?.text('err')?.split('\n')[0]?.trim() ?? refusal?.text ?? '';
  if (ending === 'crashed') return `${error}; the server ended with it`;
  if (failure !== undefined) {
    return `${error || 'the command failed'}; the connection itself stays usable`;
  }
  if (refusal !== undefined || steps.has('victim ended')) {
    return `${error}${error && '; '}how its client learnt of it is not in the log`;
  }
  if (ending === 'answered') return 'its connection went on with another statement';
  return outcome === 'server ended' ? 'not in the log: the server ended' : 'not in the log';
}

/** Remedies that would have kept a statement alive, the cheapest first, as far as figures tell. */
function advice(breach: Breach, ending: Ending): string[] {
  const { sql, most, refusal, serverLimit: limit } = breach;
  if (ending === 'killed' && limit !== undefined && most > 0 && !breach.isSmallVictim) {
    const sooner = `tidb_mem_quota_query below ${bytes(most)}, which spills or ends it sooner`;
    return [`a tidb_server_memory_limit above ${bytes(limit)}, or a ${sooner}`];
  }
  if (ending === 'killed' || ending === 'crashed' || refusal?.limit !== 'quota') return [];
  const enough = Math.ceil((most * 1.25) / 2 ** 20);
  const isGrouped = ending === 'panicked' && /group by|distinct/i.test(sql);
  // Where the log has the measures against it, a spill would be among them.
  const mayLackSpill = !breach.canSpill && breach.effort && breach.failure;
  return [
    most > 0 && `tidb_mem_quota_query of ${enough} MiB or more: the most it held, and a quarter`,
    isGrouped && 'tidb_executor_concurrency = 1 for it: before v8.0 a HashAgg spills only then',
    mayLackSpill &&
      'tidb_enable_tmp_storage_on_oom = ON, if it is off: nothing was written to disk',
  ].filter((text) => typeof text === 'string');
}
