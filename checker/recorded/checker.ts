import type { Op } from '../history.ts';
import { type Analysis, AnomalyLog } from './anomaly.ts';
import type { OperationEvent, OperationSink } from './event-reader.ts';
import { Operations, OUTCOMES } from './operations.ts';
import { NIL, type Scalars } from './scalars.ts';
import { Tape } from './tape.ts';

/** Checks one workload, whether its history comes from a file or from a run. */
export interface RecordedChecker extends OperationSink {
  /**
   * Checks the recorded operations. May be called once.
   *
   * @param hasStart false if the start of the history is missing
   */
  conclude(hasStart: boolean): Analysis;
}

/** A checker that processes operations as they are read. */
export abstract class StreamingChecker implements RecordedChecker {
  abstract readonly names: readonly string[] | undefined;
  readonly operations = new Operations();
  protected readonly log = new AnomalyLog(this.operations, (operation) => this.describe(operation));

  constructor(protected readonly scalars: Scalars) {}

  begin(_operation: number, _event: OperationEvent): void {}

  abstract end(operation: number, outcome: number, event: OperationEvent): void;

  conclude(hasStart: boolean): Analysis {
    return this.log.analysis(this.finish(hasStart));
  }

  /**
   * Runs the checks that need the whole history; returns why the verdict is unknown, or nothing.
   */
  protected abstract finish(hasStart: boolean): string | undefined;

  /** Formats an operation for anomalies that bring no formatter of their own. */
  protected describe(operation: number): string {
    return this.operations.name(operation);
  }
}

/** Feeds the operations of a run to a sink, as if they had been read from a file. */
export class OpFeed {
  private readonly tape: Tape;

  constructor(
    private readonly sink: OperationSink,
    scalars: Scalars,
  ) {
    this.tape = new Tape(scalars);
  }

  observe(op: Op): void {
    const { sink, tape } = this;
    const { operations } = sink;
    tape.clear();
    const value = tape.pushPlain(op.value);
    const f = tape.scalars.codeOf(op.f);
    const event: OperationEvent = {
      tape,
      f,
      value,
      key: NIL,
      isFinal: false,
      response: -1,
      txnInfo: -1,
    };
    const operation = operations.begin(op.process, op.invokedAtUs, op.index);
    sink.begin(operation, event);
    operations.end(operation, OUTCOMES[op.outcome], op.completedAtUs, op.index);
    sink.end(operation, OUTCOMES[op.outcome], event);
  }
}
