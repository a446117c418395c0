import type { Wait } from '../../../sim/index.ts';
import type { StatementContext } from '../context.ts';
import type { ExplainNode, NextId, Plan } from '../plan.ts';

/** A DML statement, which returns no rows. */
export abstract class Change {
  protected id = 0;

  /** @param input the query whose rows it reads */
  constructor(
    private readonly name: string,
    private readonly input: Plan | undefined,
  ) {}

  /** Numbers its operators: see `Plan.assignIds`. */
  assignIds(next: NextId): void {
    this.id = next();
    this.input?.assignIds(next);
  }

  explain(): ExplainNode {
    const { id, name, input } = this;
    const children = input === undefined ? [] : [input.explain()];
    return { id, name, rows: undefined, task: 'root', access: '', info: 'N/A', children };
  }

  abstract run(ctx: StatementContext): Wait<undefined>;
}
