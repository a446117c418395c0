import { cached } from '../../base/cached.ts';
import { findCycles } from '../isolation/cycles.ts';
import { Digraph, Edges, WR } from '../isolation/digraph.ts';
import { StreamingChecker } from '../recorded/checker.ts';
import type { OperationEvent } from '../recorded/event-reader.ts';
import { FAIL, OK } from '../recorded/operations.ts';
import { NIL } from '../recorded/scalars.ts';
import type { Tape } from '../recorded/tape.ts';
import { GrowingInt32 } from '../typed-arrays/growing.ts';

interface Message {
  readonly value: number;
  readonly operation: number;
}

interface Step {
  readonly from: number;
  readonly to: number;
  /** Whether one poll returned both messages, so that no rebalance lies between them. */
  readonly isInternal: boolean;
  readonly operation: number;
}

class Partition {
  readonly messages = new Map<number, Message>();
  /** The offset of each value, once it is known. */
  readonly offsets = new Map<number, number>();
  /** The operation that sends each value. */
  readonly senders = new Map<number, number>();
  /** The operations that polled each value. */
  readonly polled = new Map<number, number[]>();
  readonly steps: Step[] = [];
  /** The offset of the latest send of each process. */
  readonly lastSent = new Map<number, number>();
  /** The offsets that indeterminate operations received, by value. */
  readonly tentative = new Map<number, number>();
  lastPolled = -1;
}

/**
 * Clients send messages to partitions and poll them. An offset always holds the same message, and
 * every acknowledged message must be polled, but only after its transaction. A producer's offsets
 * increase. A consumer never skips or rewinds, except between two polls if it subscribes to topics,
 * whose partitions may be rebalanced.
 */
export class KafkaChecker extends StreamingChecker {
  readonly names = 'send poll txn assign subscribe crash debug-topic-partitions'.split(' ');
  private readonly partitions = new Map<number, Partition>();
  /** The last polled offset for each process and key. */
  private readonly positions = new Map<number, Map<number, number>>();
  /** The code of the `:f` of each operation. */
  private readonly name = new GrowingInt32();
  /** Whether partitions may move from one consumer to another at any time. */
  private isBalanced = false;

  override begin(operation: number, { f, tape, value }: OperationEvent): void {
    this.name.push(f);
    this.eachAccess(tape, value, (access, node) => {
      if (access !== 'send') return;
      const message = tape.after(node);
      const sent = tape.isCollection(message) ? tape.after(message + 1) : message;
      this.partition(keyAt(tape, node)).senders.set(tape.codeAt(sent), operation);
    });
  }

  end(operation: number, outcome: number, { f, tape, value }: OperationEvent): void {
    const word = this.scalars.textOf(f);
    if (word === 'subscribe') this.isBalanced = true;
    if (outcome === FAIL) return;
    if (word === 'assign') this.assign(operation, tape, value);
    this.eachAccess(tape, value, (access, node) => {
      if (access !== 'poll') this.send(operation, tape, node);
      else if (outcome === OK) this.poll(operation, tape, node);
    });
  }

  protected finish(hasStart: boolean): string | undefined {
    const partitions = [...this.partitions.values()];
    if (partitions.every(({ polled }) => polled.size === 0)) return 'no message was polled';
    const reads = readsFrom(partitions);
    const visible = new Set(reads.from.values.subarray(0, reads.from.length));
    for (const [key, partition] of this.partitions) {
      this.checkPolled(key, partition, hasStart);
      this.checkSent(key, partition, visible);
      this.checkSteps(key, partition);
    }
    const { length } = this.operations;
    for (const { name, shortest } of findCycles(new Digraph(length, reads), length)) {
      const cycle = shortest.map((step) => step.from);
      this.report(name, cycle, NIL, "transactions polled each other's messages");
    }
    return undefined;
  }

  private checkPolled(key: number, { polled, senders }: Partition, hasStart: boolean): void {
    for (const [value, readers] of polled) {
      const [reader = 0] = readers;
      const sender = senders.get(value);
      const text = this.scalars.textOf(value);
      if (sender === undefined) {
        if (hasStart)
          this.report('unexpected-element', [reader], key, `${text} was polled, but never sent`);
      } else if (this.operations.outcome.at(sender) === FAIL) {
        this.report('G1a', [sender, reader], key, `${text} was polled, although its send failed`);
      } else if (readers.includes(sender)) {
        this.report(
          'precommitted-read',
          [sender],
          key,
          `${text} was polled by its own transaction`,
        );
      }
    }
  }

  /** @param visible the senders of polled messages, which have committed even if indeterminate */
  private checkSent(key: number, partition: Partition, visible: ReadonlySet<number>): void {
    const { senders, offsets, tentative, polled, lastPolled } = partition;
    for (const [value, sender] of senders) {
      const isOk = this.operations.isOk(sender);
      if (polled.has(value) || !(isOk || visible.has(sender))) continue;
      const offset = offsets.get(value) ?? tentative.get(value) ?? Number.POSITIVE_INFINITY;
      const sent = `${this.scalars.textOf(value)} was sent`;
      if (offset <= lastPolled) {
        const text = `${sent} to offset ${offset} and never polled, but offset ${lastPolled} was`;
        this.report('lost-element', [sender], key, text);
      } else if (isOk) this.report('unseen', [sender], key, `${sent}, but never polled`);
    }
  }

  protected override describe(operation: number): string {
    return this.scalars.textOf(this.name.at(operation));
  }

  private eachAccess(tape: Tape, value: number, visit: (f: string, node: number) => void): void {
    if (!tape.isCollection(value)) return;
    for (let node = value + 1; node < tape.after(value); node = tape.after(node)) {
      // The invocation of a poll has no arguments.
      if (node + 2 < tape.after(node)) visit(tape.textAt(node + 1), node + 2);
    }
  }

  /** A consumer keeps its position in the partitions that it already had. */
  private assign(operation: number, tape: Tape, keys: number): void {
    const kept = new Set<number>();
    for (let key = keys + 1; key < tape.after(keys); key = tape.after(key))
      kept.add(keyAt(tape, key));
    const positions = this.positions.get(this.operations.process.at(operation));
    for (const key of positions?.keys() ?? []) if (!kept.has(key)) positions?.delete(key);
  }

  /** Records a send `key [offset value]`, unless its offset is unknown. */
  private send(operation: number, tape: Tape, key: number): void {
    const message = tape.after(key);
    const offset = tape.isCollection(message) ? tape.numberAt(message + 1) : Number.NaN;
    if (Number.isNaN(offset)) return;
    const { lastSent, tentative } = this.partition(keyAt(tape, key));
    if (!this.operations.isOk(operation)) {
      tentative.set(tape.codeAt(tape.after(message + 1)), offset);
      return;
    }
    this.record(operation, tape, key, message);
    const process = this.operations.process.at(operation);
    const before = lastSent.get(process) ?? offset;
    lastSent.set(process, offset);
    if (offset >= before) return;
    const text = `a producer sent to offset ${offset} after ${before}`;
    this.report('nonmonotonic-send', [operation], keyAt(tape, key), text);
  }

  /** Records the messages of a poll, `{key [[offset value] …]}`. */
  private poll(operation: number, tape: Tape, polled: number): void {
    if (!tape.isCollection(polled)) return;
    const process = this.operations.process.at(operation);
    const positions = cached(this.positions, process, () => new Map());
    for (let key = polled + 1; key < tape.after(polled); key = tape.after(tape.after(key))) {
      const messages = tape.after(key);
      for (let node = messages + 1; node < tape.after(messages); node = tape.after(node)) {
        const offset = this.record(operation, tape, key, node);
        const partition = this.partition(keyAt(tape, key));
        cached(partition.polled, tape.codeAt(tape.after(node + 1)), () => []).push(operation);
        if (Number.isNaN(offset)) continue;
        partition.lastPolled = Math.max(partition.lastPolled, offset);
        const from = positions.get(keyAt(tape, key));
        const isInternal = node > messages + 1;
        if (from !== undefined) partition.steps.push({ from, to: offset, isInternal, operation });
        positions.set(keyAt(tape, key), offset);
      }
    }
  }

  /** Records a message `[offset value]`; returns its offset, or NaN if that is unknown. */
  private record(operation: number, tape: Tape, key: number, node: number): number {
    if (!tape.isCollection(node))
      throw tape.unexpected(node, 'expected a message as [offset value]');
    const offset = tape.numberAt(node + 1);
    const value = tape.codeAt(tape.after(node + 1));
    if (Number.isNaN(offset)) return offset;
    const code = keyAt(tape, key);
    const { messages, offsets } = this.partition(code);
    const known = messages.get(offset);
    if (known === undefined) messages.set(offset, { value, operation });
    else if (known.value !== value) {
      const others = [known.value, value].map((each) => this.scalars.textOf(each)).join(' and ');
      const by = [known.operation, operation];
      this.report('inconsistent-offset', by, code, `offset ${offset} holds both ${others}`);
    }
    const earlier = offsets.get(value);
    if (earlier === undefined) offsets.set(value, offset);
    else if (earlier !== offset) {
      const text = `${this.scalars.textOf(value)} appears at offsets ${earlier} and ${offset}`;
      this.report('duplicate-elements', [operation], code, text);
    }
    return offset;
  }

  private checkSteps(key: number, { steps, messages }: Partition): void {
    const known = [...messages.keys()].sort((one, other) => one - other);
    const ranks = new Map(known.map((offset, rank) => [offset, rank]));
    for (const { from, to, isInternal, operation } of steps) {
      if (this.isBalanced && !isInternal) continue;
      const isSkip = (ranks.get(to) ?? 0) > (ranks.get(from) ?? 0) + 1;
      if (to > from && !isSkip) continue;
      const text = `a consumer polled offset ${to} directly after ${from}`;
      this.report(isSkip ? 'poll-skip' : 'nonmonotonic-poll', [operation], key, text);
    }
  }

  private partition(key: number): Partition {
    return cached(this.partitions, key, () => new Partition());
  }

  private report(name: string, by: readonly number[], key: number, text: string): void {
    const where = key === NIL ? '' : `key ${this.scalars.textOf(key)}: `;
    this.log.add(name, by, () => `${where}${text}`);
  }
}

/** Edges from the sender of each message to the other operations that polled it. */
function readsFrom(partitions: readonly Partition[]): Edges {
  const edges = new Edges();
  for (const { senders, polled } of partitions) {
    for (const [value, sender] of senders) {
      for (const reader of polled.get(value) ?? [])
        if (reader !== sender) edges.add(sender, reader, WR);
    }
  }
  return edges;
}

/** The code of a key as a string: JSON writes the same key as 9 in a send and "9" in a poll. */
function keyAt(tape: Tape, node: number): number {
  const code = tape.codeAt(node);
  return code === NIL ? NIL : tape.scalars.codeOf(tape.scalars.textOf(code));
}
