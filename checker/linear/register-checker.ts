import { NIL, type RecordedScalar, type Scalars } from '../recorded/scalars.ts';
import { LinearChecker, type Linearization, type UnorderedKey } from './checker.ts';
import { ANY_STATE, type ObjectModel } from './object-model.ts';

/** The value of every register or counter before the first write. `any`: each may have its own. */
export type InitialValue = { readonly value: RecordedScalar } | 'any';

export interface RegistersModel extends ObjectModel {
  /** The state in which every register holds the value with this code. */
  stateOf(code: number): number;
  /** Why another checker would accept this operation; otherwise empty. */
  caveat(kind: number, a: number): string;
}

/**
 * Checks registers, whose initial value a history does not record. Knossos and Maelstrom assume
 * nil. Tests with a fixed set of registers often create them with 0, so that is tried too, unless
 * the history has independent keys. A verdict that depends on the assumption gets a note.
 */
export class RegisterChecker extends LinearChecker {
  constructor(
    scalars: Scalars,
    private readonly registers: RegistersModel,
    private readonly initial: InitialValue | undefined,
  ) {
    super(scalars, registers);
  }

  protected override searchFromStart(): Linearization {
    const { initial, registers, scalars } = this;
    let result: Linearization;
    if (initial === undefined) result = this.searchWithAssumption();
    else if (initial === 'any') result = this.search(ANY_STATE);
    else result = this.search(registers.stateOf(scalars.codeOf(initial.value)));
    const [first] = result.violations;
    if (first === undefined) return result;
    const [kind, a] = this.effectOf(dueOperation(first));
    const caveat = registers.caveat(kind, a);
    if (caveat !== '') this.log.notes.push(caveat);
    return result;
  }

  private searchWithAssumption(): Linearization {
    const fromNil = this.search(this.registers.stateOf(NIL));
    const [violation] = fromNil.violations;
    if (violation === undefined) return fromNil;
    let result = fromNil;
    if (violation.key === NIL) {
      const fromZero = this.search(this.registers.stateOf(0));
      if (this.progressOf(fromZero) > this.progressOf(fromNil)) result = fromZero;
    }
    const keys = result.violations.map(({ key }) => key);
    const assumed = result === fromNil ? 'nil' : '0';
    if (keys.length > 0 && this.search(ANY_STATE, keys).violations.length < keys.length) {
      this.log.notes.push(
        `assumed the initial value ${assumed}, and the result depends on it: if the test set ` +
          'another, pass --initial-value=<value>, or --initial-value=any',
      );
    } else if (result !== fromNil) {
      this.log.notes.push(
        'assumed the initial value 0, which was read before any write of it: ' +
          'pass --initial-value=nil if registers start empty',
      );
    }
    return result;
  }

  /** The time up to which a search found an order. */
  private progressOf({ violations: [first] }: Linearization): number {
    if (first === undefined) return Number.POSITIVE_INFINITY;
    return this.operations.completedAt.at(dueOperation(first));
  }
}

function dueOperation({ members, due }: UnorderedKey): number {
  return members[due] as number;
}
