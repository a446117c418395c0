import type { Op } from '../history.ts';
import { AnomalyLog, type Judgement } from './anomaly.ts';
import type { OperationEvent, OperationSink } from './event-reader.ts';
import { Form } from './form.ts';
import { Operations, OUTCOMES } from './operations.ts';
import { NIL, type Scalars } from './scalars.ts';

/** Judges one kind of workload, wherever its history comes from. */
export interface RecordedChecker extends OperationSink {
  /**
   * Judges the operations taken. May be called once.
   *
   * @param isWhole whether the history has its beginning
   */
  conclude(isWhole: boolean): Judgement;
}

/** A judge that looks at one operation after the other. */
export abstract class PlainChecker implements RecordedChecker {
  abstract readonly names: readonly string[] | undefined;
  readonly operations = new Operations();
  protected readonly log = new AnomalyLog(this.operations, (operation) => this.spell(operation));

  constructor(protected readonly scalars: Scalars) {}

  begin(_operation: number, _event: OperationEvent): void {}

  abstract end(operation: number, outcome: number, event: OperationEvent): void;

  conclude(isWhole: boolean): Judgement {
    return this.log.judgement(this.finish(isWhole));
  }

  /** Judges what only the whole history shows; returns why that proves nothing, or nothing. */
  protected abstract finish(isWhole: boolean): string;

  /** An operation as the history has it, for anomalies that do not say it themselves. */
  protected spell(operation: number): string {
    return this.operations.name(operation);
  }
}

/** Hands operations of a run to a taker, as if they had been read from a file. */
export class OpFeed {
  private readonly form: Form;

  constructor(
    private readonly taker: OperationSink,
    scalars: Scalars,
  ) {
    this.form = new Form(scalars);
  }

  observe(op: Op): void {
    const { taker, form } = this;
    const { operations } = taker;
    form.clear();
    const value = form.pushPlain(op.value);
    const f = form.scalars.codeOf(op.f);
    const event: OperationEvent = { form, f, value, key: NIL, isFinal: false, answer: -1 };
    const operation = operations.begin(op.process, op.invokedAtUs, op.index);
    taker.begin(operation, event);
    operations.end(operation, OUTCOMES[op.outcome], op.completedAtUs, op.index);
    taker.end(operation, OUTCOMES[op.outcome], event);
  }
}
