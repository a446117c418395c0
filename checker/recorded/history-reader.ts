import { EventReader, type OperationSink } from './event-reader.ts';
import { Form } from './form.ts';
import { FormReader, type FormSink } from './form-reader.ts';
import type { Scalars } from './scalars.ts';

/** Name of a `cas` that was answered with "the register holds something else". */
export const REFUSED_CAS = 'refused-cas';

/**
 * `INFO  jepsen.util - 4  :invoke  :read  nil`, with or without the text before the process. Newer
 * ones have `[jepsen worker 4] jepsen.util: 4`.
 */
const LOGGED = /^(?:.*jepsen\.util\S*(?: -)? )?([^\s{]+)\s+:(invoke|ok|fail|info)\s+:(\S+)\s+(.*)$/;

/**
 * A history's text, piece by piece, to a taker: operations as EDN or JSON, in one vector or one a
 * line, or lines of Jepsen's log, in which a failed `cas` is an answer.
 */
export class HistoryReader implements FormSink {
  /** Lines that are no operation, and the first of them. */
  strangeLines = 0;
  firstStrange = '';
  private readonly events: EventReader;
  private readonly reader: FormReader;
  private readonly logged: FormReader;
  private readonly encoder = new TextEncoder();

  constructor(taker: OperationSink, scalars: Scalars) {
    const form = new Form(scalars);
    this.events = new EventReader(form, taker);
    this.reader = new FormReader(form, this);
    this.logged = new FormReader(form, this);
  }

  push(piece: Uint8Array, last: boolean): void {
    this.reader.push(piece, last);
  }

  /** Line of the operation in which the text ended; 0 if it ended after one. */
  get cutOffLine(): number {
    return this.reader.cutOffLine;
  }

  get isWhole(): boolean {
    return this.events.orphans === 0;
  }

  form(): void {
    this.events.take();
  }

  line(text: string): void {
    const [, process, type, f, rest = ''] = LOGGED.exec(text) ?? [];
    if (process === undefined) {
      if (this.strangeLines++ === 0) this.firstStrange = text;
      return;
    }
    this.reader.isLog = true;
    const [value = '', error] = rest.split('\t');
    const isAnswer =
      type === 'fail' && f === 'cas' && !value.startsWith(':') && error === undefined;
    const fields = isAnswer ? `:ok :f :${REFUSED_CAS}` : `:${type} :f :${f}`;
    const event = `{:process ${process} :type ${fields} :value ${value || 'nil'}}`;
    this.logged.push(this.encoder.encode(event), false);
  }
}
