import { clockMs } from '../../base/virtual-time.ts';
import type { CycleEdge } from '../recorded/anomaly.ts';
import type { CycleStep } from './cycles.ts';
import { eachSuccessor, PROCESS, REAL_TIME, RW, type VersionOrder, WR, WW } from './digraph.ts';
import { type Transactions, UNKNOWN } from './transactions.ts';
import type { ListOrder } from './version-order.ts';

const KINDS = { ww: WW, wr: WR, rw: RW, process: PROCESS, realtime: REAL_TIME };

export function explainCycle(
  data: Transactions,
  order: VersionOrder,
  steps: readonly CycleStep[],
): CycleEdge[] {
  return steps.map((step, at) => ({
    kind: Object.entries(KINDS).find(([, bit]) => (step.kind & bit) !== 0)?.[0] ?? '',
    ...reasonFor(data, order, step, `T${at + 1}`, `T${((at + 1) % steps.length) + 1}`),
    describe: (from, to) => reasonFor(data, order, step, from, to).text,
  }));
}

function reasonFor(
  data: Transactions,
  order: VersionOrder,
  { from, to, kind }: CycleStep,
  a: string,
  b: string,
): Pick<CycleEdge, 'text' | 'key'> {
  const { process, completedAt, invokedAt } = data.operations;
  if ((kind & (WW | WR | RW)) === 0) {
    if ((kind & PROCESS) !== 0)
      return { text: `client ${process.at(from)} completed ${a} before it invoked ${b}` };
    const [ended, began] = [completedAt.at(from), invokedAt.at(to)].map(timeText);
    return { text: `${a} completed (${ended}) before ${b} was invoked (${began})` };
  }
  const { versions, isWrite, version } = data;
  const wrote = data.model === 'lists' ? 'appended' : 'wrote';
  const value = (of: number): string => versions.valueText(of);
  const source = (kind & WR) !== 0 ? to : from;
  for (let access = data.first.at(source); access < data.limit.at(source); access++) {
    const seen = version.at(access);
    if (seen < 0 || (isWrite.at(access) === 1) !== ((kind & WW) !== 0)) continue;
    const key = versions.keyText(data.key.at(access));
    if ((kind & WR) !== 0) {
      if (versions.writer.at(seen) !== from) continue;
      return { text: `${b} read the value ${value(seen)} that ${a} ${wrote} to key ${key}`, key };
    }
    let text = '';
    eachSuccessor(data, order, seen, (writer, _, next) => {
      if (writer !== to || text !== '') return;
      text =
        isWrite.at(access) === 1
          ? `${b} ${wrote} ${value(next)} to key ${key} after ${a} ${wrote} ${value(seen)}`
          : `${a} read key ${key} ${stateText(data, seen)}, ` +
            `without the ${value(next)} that ${b} ${wrote}`;
    });
    if (text !== '') return { text, key };
  }
  return { text: `${a} precedes ${b}` };
}

function stateText({ versions, model }: Transactions, version: number): string {
  if (versions.isInitial(version)) return model === 'lists' ? 'when it was empty' : 'as nil';
  return `${model === 'lists' ? 'up to' : 'as'} ${versions.valueText(version)}`;
}

/** Positions in a history are small numbers, times are µs. */
function timeText(at: number): string {
  return at < 10_000_000 ? `at ${at}` : clockMs(at);
}

/** Longer lists are shown by their last values. */
const VALUES_SHOWN = 8;

/** A transaction in the notation of a history: `[append 5 1] [r 6 [1 2]]`. */
export function describeTransaction(
  data: Transactions,
  lists: ListOrder | undefined,
  transaction: number,
): string {
  const { versions, isWrite, key, version, model } = data;
  const texts: string[] = [];
  for (let access = data.first.at(transaction); access < data.limit.at(transaction); access++) {
    const of = versions.keyText(key.at(access));
    const seen = version.at(access);
    if (isWrite.at(access) === 1) {
      texts.push(`[${model === 'lists' ? 'append' : 'w'} ${of} ${versions.valueText(seen)}]`);
    } else if (seen === UNKNOWN) texts.push(`[r ${of} ?]`);
    else if (lists === undefined) texts.push(`[r ${of} ${versions.valueText(seen)}]`);
    else texts.push(`[r ${of} [${listText(data, lists, key.at(access), seen)}]]`);
  }
  return texts.join(' ');
}

function listText(data: Transactions, lists: ListOrder, key: number, last: number): string {
  const { versions } = data;
  if (versions.isInitial(last)) return '';
  const position = lists.position[last] as number;
  // If a read is not a prefix of the longest one, only its last value is stored.
  const isOdd =
    data.disagreeingKeys.has(key) || lists.repetitions.some((odd) => odd.version === last);
  if (position < 0 || isOdd) return `… ${versions.valueText(last)}`;
  const from = Math.max(0, position + 1 - VALUES_SHOWN);
  const shown = [...lists.versionsOf(key).subarray(from, position + 1)];
  return `${from > 0 ? '… ' : ''}${shown.map((version) => versions.valueText(version)).join(' ')}`;
}
