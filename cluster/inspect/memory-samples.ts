import type {
  ActionEvent,
  PanicEvent,
  PickEvent,
  StatementEvent,
  UnattendedEvent,
} from '../tidb/index.ts';

/** Lists of memory events, each in order of time. */
export interface MemoryEvents {
  readonly actions: ActionEvent[];
  /**
   * Statements that exceeded their quota, triggered an action, were killed by the server memory
   * limit, or leaked.
   */
  readonly statements: StatementEvent[];
  /** Workers that panicked. */
  readonly panics: PanicEvent[];
  /** Sessions that the server memory limit killed. */
  readonly picks: PickEvent[];
  /** Times that a node stayed above its limit without a kill. */
  readonly neglects: UnattendedEvent[];
}

/** A run with more statements than this keeps a sample. */
const STATEMENTS_KEPT = 2000;
/** This many of the first and of the latest statements are always part of the sample. */
const AT_EACH_END = 500;

type Named = Pick<StatementEvent, 'node' | 'connection' | 'beganUs'>;

/**
 * The memory events that a report shows: all of a short run, and of a long one an even sample of
 * the statements, each with all its events. Checks do not depend on it; they get every event.
 */
export class MemorySamples implements MemoryEvents {
  actions: ActionEvent[] = [];
  statements: StatementEvent[] = [];
  panics: PanicEvent[] = [];
  picks: PickEvent[] = [];
  neglects: UnattendedEvent[] = [];
  private readonly pinned = new Set<StatementEvent>();
  private readonly positions = new WeakMap<StatementEvent, number>();
  private added = 0;
  /** The sample has the statements whose position is a multiple of this. */
  private stride = 1;

  /** @param worst is kept in any case */
  add(statement: StatementEvent, worst: StatementEvent): void {
    this.positions.set(statement, this.added++);
    this.statements.push(statement);
    if (this.statements.length > STATEMENTS_KEPT + this.pinned.size) this.thin(worst);
  }

  /** Keeps the latest statements for good, because a violation may be about one of them. */
  pinLatest(): void {
    for (const statement of this.statements.slice(-AT_EACH_END)) this.pinned.add(statement);
  }

  private thin(worst: StatementEvent): void {
    const { statements, added, pinned, positions } = this;
    while (added / this.stride > AT_EACH_END) this.stride *= 2;
    const isKept = (statement: StatementEvent): boolean => {
      const position = positions.get(statement) ?? 0;
      const isAtAnEnd = position < AT_EACH_END || position >= added - AT_EACH_END;
      return (
        isAtAnEnd || position % this.stride === 0 || statement === worst || pinned.has(statement)
      );
    };
    const dropped = new Set(statements.filter((statement) => !isKept(statement)).map(keyOf));
    const remains = (event: Named): boolean => !dropped.has(keyOf(event));
    this.statements = statements.filter(remains);
    this.actions = this.actions.filter(remains);
    this.panics = this.panics.filter(remains);
    this.picks = this.picks.filter(remains);
    this.neglects = this.neglects.slice(0, STATEMENTS_KEPT);
  }
}

function keyOf({ node, connection, beganUs }: Named): string {
  return `${node}/${connection}/${beganUs}`;
}
