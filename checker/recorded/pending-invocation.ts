import { contradicts } from './contradiction.ts';
import { REFUSED_CAS } from './jepsen-log.ts';
import { NIL, type Scalars } from './scalars.ts';
import { LONG, Tape } from './tape.ts';

/** The parts of an event that its completion must not change. */
interface Call {
  readonly tape: Tape;
  readonly f: number;
  readonly key: number;
  /** The node of its value; -1 if it has none. */
  readonly value: number;
}

/** Most values have few nodes, and a history may have many pending invocations. */
const FIRST_CAPACITY = 16;

/** A copy of an invocation that awaits its completion. It is reused for later invocations. */
export class PendingInvocation implements Call {
  operation = 0;
  f = NIL;
  key = NIL;
  value = -1;
  readonly tape: Tape;
  private line = 0;
  private position = 0;

  constructor(scalars: Scalars) {
    this.tape = new Tape(scalars, FIRST_CAPACITY);
  }

  set(operation: number, line: number, position: number, { tape, f, key, value }: Call): void {
    this.position = position;
    this.operation = operation;
    this.line = line;
    this.f = f;
    this.key = key;
    this.value = tape.isNil(value) ? -1 : 0;
    if (this.value === 0) this.tape.copy(tape, value);
  }

  isContradictedBy(completion: Call, isOk: boolean): boolean {
    const { tape, f, key, value } = completion;
    const { scalars } = tape;
    if (f !== this.f && f !== NIL && this.f !== NIL && scalars.textOf(f) !== REFUSED_CAS)
      return true;
    if (key !== this.key && key !== NIL && this.key !== NIL) return true;
    if (this.value < 0 || (value >= 0 && this.onlyFillsIn(tape, value))) return false;
    return contradicts(scalars.textOf(this.f), this.tape.plainAt(0), tape.plainAt(value), isOk);
  }

  describeContradiction(line: number, position: number, completion: Call): string {
    // A whole history may be on one line.
    const [own, other] =
      line === this.line
        ? [`(operation ${this.position})`, `in line ${line} (operation ${position})`]
        : [`in line ${this.line}`, `in line ${line}`];
    const events = `${textOf(this)} completes as ${textOf(completion)}`;
    return `the completion ${other} contradicts its invocation ${own}: ${events}`;
  }

  /** The usual case, decided without allocating: the completion only replaces some nils. */
  private onlyFillsIn(other: Tape, value: number): boolean {
    const { tape } = this;
    const end = other.after(value);
    let at = value;
    for (let node = 0; node < tape.length; node++) {
      if (at >= end) return false;
      if (tape.isNil(node)) {
        at = other.after(at);
        continue;
      }
      if (tape.kinds[node] !== other.kinds[at]) return false;
      if (tape.isCollection(node)) {
        if (tape.countIn(node) !== other.countIn(at)) return false;
      } else if (tape.kinds[node] === LONG) {
        if (tape.plainAt(node) !== other.plainAt(at)) return false;
      } else if (tape.codes[node] !== other.codes[at]) return false;
      at++;
    }
    return true;
  }
}

function textOf({ tape, f, key, value }: Call): string {
  const ofKey = key === NIL ? '' : ` of key ${tape.scalars.textOf(key)}`;
  return `${tape.scalars.textOf(f)} ${tape.textAt(value)}${ofKey}`;
}
