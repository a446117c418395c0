import { entryOf } from './entry-of.ts';
import { GrowingInt32 } from './growing.ts';
import { PlainChecker } from './recorded/checker.ts';
import type { OperationEvent } from './recorded/event-reader.ts';
import type { Form } from './recorded/form.ts';
import { FAIL, OK } from './recorded/operations.ts';
import { NIL } from './recorded/scalars.ts';

interface Message {
  readonly value: number;
  readonly operation: number;
}

interface Step {
  readonly from: number;
  readonly to: number;
  readonly operation: number;
}

class Partition {
  readonly messages = new Map<number, Message>();
  /** By code of a value: its offset, once one is known. */
  readonly offsets = new Map<number, number>();
  /** By code of a value: the operation that sends it. */
  readonly senders = new Map<number, number>();
  /** By code of a value: the first operation that polled it. */
  readonly polled = new Map<number, number>();
  readonly steps: Step[] = [];
  lastPolled = -1;
}

/**
 * Clients send messages to logs and poll them. An offset holds one message for good, every message
 * below one that was polled is polled, too. A consumer leaves none out and never goes back, unless
 * it subscribes to topics, whose partitions may move to others.
 */
export class KafkaChecker extends PlainChecker {
  readonly names = 'send poll txn assign subscribe crash debug-topic-partitions'.split(' ');
  private readonly partitions = new Map<number, Partition>();
  /** By process and key: the last offset that it polled. */
  private readonly positions = new Map<number, Map<number, number>>();
  /** By operation: code of its name. */
  private readonly name = new GrowingInt32();
  /** Whether partitions may move from one consumer to another at any time. */
  private isBalanced = false;

  override begin(operation: number, { f, form, value }: OperationEvent): void {
    this.name.push(f);
    this.eachAccess(form, value, (access, node) => {
      if (access !== 'send') return;
      const message = form.after(node);
      const sent = form.isOpen(message) ? form.after(message + 1) : message;
      this.partition(form.codeAt(node)).senders.set(form.codeAt(sent), operation);
    });
  }

  end(operation: number, outcome: number, { f, form, value }: OperationEvent): void {
    const word = this.scalars.textOf(f);
    if (word === 'subscribe') this.isBalanced = true;
    else if (word === 'assign') this.positions.delete(this.operations.process.at(operation));
    if (outcome !== OK) return;
    this.eachAccess(form, value, (access, node) => {
      if (access === 'poll') this.poll(operation, form, node);
      else if (form.isOpen(form.after(node))) this.see(operation, form, node, form.after(node));
    });
  }

  protected finish(isWhole: boolean): string {
    let hasPolled = false;
    for (const [key, partition] of this.partitions) {
      const { senders, offsets, polled, lastPolled } = partition;
      hasPolled ||= polled.size > 0;
      for (const [value, reader] of polled) {
        const sender = senders.get(value);
        const text = this.scalars.textOf(value);
        if (sender === undefined) {
          if (isWhole)
            this.tell('unexpected-element', [reader], key, `${text} was polled, but never sent`);
        } else if (this.operations.outcome.at(sender) === FAIL) {
          this.tell('G1a', [sender, reader], key, `${text} was polled, and sending it had failed`);
        }
      }
      for (const [value, sender] of senders) {
        const offset = offsets.get(value) ?? Number.POSITIVE_INFINITY;
        if (polled.has(value) || offset > lastPolled || !this.operations.isOk(sender)) continue;
        const text = `${this.scalars.textOf(value)} was sent to offset ${offset} and never polled`;
        this.tell('lost-element', [sender], key, `${text}, though ${lastPolled} was`);
      }
      if (!this.isBalanced) this.judgeSteps(key, partition);
    }
    return hasPolled ? '' : 'no message was polled';
  }

  protected override spell(operation: number): string {
    return this.scalars.textOf(this.name.at(operation));
  }

  private eachAccess(form: Form, value: number, see: (access: string, node: number) => void): void {
    if (!form.isOpen(value)) return;
    for (let node = value + 1; node < form.after(value); node = form.after(node)) {
      // A poll has no arguments until it is answered.
      if (node + 2 < form.after(node)) see(form.textAt(node + 1), node + 2);
    }
  }

  /** Takes the messages of a poll, `{key [[offset value] …]}`. */
  private poll(operation: number, form: Form, polled: number): void {
    if (!form.isOpen(polled)) return;
    const process = this.operations.process.at(operation);
    const positions = entryOf(this.positions, process, () => new Map());
    for (let key = polled + 1; key < form.after(polled); key = form.after(form.after(key))) {
      const messages = form.after(key);
      for (let node = messages + 1; node < form.after(messages); node = form.after(node)) {
        const offset = this.see(operation, form, key, node);
        const partition = this.partition(form.codeAt(key));
        const value = form.codeAt(form.after(node + 1));
        if (!partition.polled.has(value)) partition.polled.set(value, operation);
        if (Number.isNaN(offset)) continue;
        partition.lastPolled = Math.max(partition.lastPolled, offset);
        const from = positions.get(form.codeAt(key));
        if (from !== undefined) partition.steps.push({ from, to: offset, operation });
        positions.set(form.codeAt(key), offset);
      }
    }
  }

  /** Takes a message `[offset value]`; returns its offset, NaN if it is not known. */
  private see(operation: number, form: Form, key: number, node: number): number {
    if (!form.isOpen(node)) throw form.unlike(node, 'a message is [offset value]');
    const offset = form.numberAt(node + 1);
    const value = form.codeAt(form.after(node + 1));
    if (Number.isNaN(offset)) return offset;
    const code = form.codeAt(key);
    const { messages, offsets } = this.partition(code);
    const known = messages.get(offset);
    if (known === undefined) messages.set(offset, { value, operation });
    else if (known.value !== value) {
      const others = [known.value, value].map((each) => this.scalars.textOf(each)).join(' and ');
      const by = [known.operation, operation];
      this.tell('inconsistent-offset', by, code, `offset ${offset} holds both ${others}`);
    }
    const earlier = offsets.get(value);
    if (earlier === undefined) offsets.set(value, offset);
    else if (earlier !== offset) {
      const text = `${this.scalars.textOf(value)} stands at offsets ${earlier} and ${offset}`;
      this.tell('duplicate-elements', [operation], code, text);
    }
    return offset;
  }

  private judgeSteps(key: number, { steps, messages }: Partition): void {
    const known = [...messages.keys()].sort((one, other) => one - other);
    const places = new Map(known.map((offset, place) => [offset, place]));
    for (const { from, to, operation } of steps) {
      const isSkip = (places.get(to) ?? 0) > (places.get(from) ?? 0) + 1;
      if (to > from && !isSkip) continue;
      const text = `a consumer came to offset ${to} right after ${from}`;
      this.tell(isSkip ? 'poll-skip' : 'nonmonotonic-poll', [operation], key, text);
    }
  }

  private partition(key: number): Partition {
    return entryOf(this.partitions, key, () => new Partition());
  }

  private tell(name: string, by: readonly number[], key: number, text: string): void {
    const where = key === NIL ? '' : `key ${this.scalars.textOf(key)}: `;
    this.log.add(name, by, () => `${where}${text}`);
  }
}
