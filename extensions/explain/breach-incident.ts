import { count, counted } from '../../base/counted.ts';
import { parseTidbSize } from '../../base/size.ts';
import { span } from '../../base/virtual-time.ts';
import { shortened } from '../../reports/terminal/terminal.ts';
import { bytes } from '../../reports/wording/wording.ts';
import type { LoggedBreach } from './breach.ts';
import { type BreachFacts, limitAdvice, nextCommand } from './breach-advice.ts';
import type { EntryKind } from './entry-kind.ts';
import type { Incident } from './incident.ts';
import { serverLines } from './known-bug.ts';
import type { ReachedLimit } from './limit-error.ts';
import { losesSession, runtimeErrorOf } from './logged-violations.ts';
import { describeOperators } from './operators.ts';

/** Describes a breach, without any figure or ending that the log does not have. */

type Line = readonly [label: string, text: string];
type Ending = Incident['ending'];

const ERROR_CHARS = 400;
const INFERRED = 'some of these entries name no connection, and were matched by time and quota';

/** A bug that is recognisable by its stack trace. */
const KNOWN_CRASH: readonly Line[] = [
  ['known bug', 'a quota breach in an index merge crashes v6.5.0 (tidb#40877)'],
  ['upgrade', 'It is fixed in v6.5.1.'],
  ['try', 'until then, the hint NO_INDEX_MERGE()'],
];

export function breachIncident(breach: LoggedBreach, node: string, facts: BreachFacts): Incident {
  const { connection, sql, digest, crash, first } = breach;
  const ending = endingOf(breach);
  const subject = connection === '' ? 'a statement' : `connection ${connection}`;
  const isKnownCrash = crash?.text('text')?.includes('indexMergeTableScanWorker') === true;
  const lines: Line[] = [
    ['statement', sql.replace(/\s+/g, ' ').trim()],
    ['client', client(breach)],
    ['progress', progress(breach)],
    ['operators', describeOperators(facts.operators)],
    ...serverMemory(breach),
    ...timeline(breach),
    ['bug', bugOf(breach) ?? ''],
    ['note', breach.hasInferredEntries ? INFERRED : ''],
    ['end', end(breach, ending)],
    ...facts.otherErrors.map((text): Line => ['nearby', text]),
    ...serverLines(facts),
    ...(isKnownCrash ? KNOWN_CRASH : []),
    ...advice(breach, ending, facts).map((text): Line => ['try', text]),
    ['next', breach.isHung || hasBug(breach) ? '' : nextCommand(breach, facts)],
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

export function endingOf(breach: LoggedBreach): Ending {
  const { crash, error, failure, hasEnded, steps, limit } = breach;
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
  const { limit } = breach;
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

function client({ failure, user, isInTransaction }: LoggedBreach): string {
  const [, address] = /addr:(\S+).*user:/.exec(failure?.text('connInfo') ?? '') ?? [];
  const from = address === undefined ? '' : ` from ${address}`;
  return `${user}${from}${user !== '' && isInTransaction ? ', in an open transaction' : ''}`;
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

function advice(breach: LoggedBreach, ending: Ending, facts: BreachFacts): string[] {
  if (ending !== 'hung' && !hasBug(breach)) return limitAdvice(breach, ending, facts);
  if (facts.defect?.issue !== undefined) return [];
  if (ending === 'hung') return ['report it as a TiDB bug, with a goroutine dump of the server'];
  const reason = breach.hasNoLimit ? '' : ': a breach should not cause this error';
  return [`report it as a TiDB bug, with the stack trace${reason}`];
}
