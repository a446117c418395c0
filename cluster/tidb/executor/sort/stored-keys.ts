import type { Chunk } from '../../chunk.ts';
import type { SqlType } from '../../schema/catalog-type.ts';
import type { StatementContext } from '../context.ts';
import { withBlockingCalls } from '../expression/blocking-call.ts';
import { columnAt } from '../expression/expression-constant.ts';
import { type Executor, mapChunks, selectColumns } from '../plan.ts';
import { computeColumn } from '../rows/columns.ts';
import type { SortKey } from './order.ts';

/**
 * Appends the computed keys of a sort to its input as columns, so that they are tracked and spilled
 * with the rows. Source: TiDB `InjectProjBelowSort`.
 */
export class StoredKeys {
  /** The keys, each of which is now a column or a constant. */
  readonly keys: readonly SortKey[];
  /** The types of the input's columns, followed by those of the computed keys. */
  readonly types: readonly SqlType[];
  private readonly computed: readonly SortKey[];

  constructor(
    keys: readonly SortKey[],
    private readonly inputTypes: readonly SqlType[],
  ) {
    this.computed = keys.filter(
      ({ compiled }) => compiled.column === undefined && !compiled.constant,
    );
    this.types = [...inputTypes, ...this.computed.map(({ compiled }) => compiled.type)];
    this.keys = keys.map((key) => {
      const at = this.computed.indexOf(key);
      return at < 0
        ? key
        : { ...key, compiled: columnAt(inputTypes.length + at, key.compiled.type) };
    });
  }

  append(ctx: StatementContext, input: Executor): Executor {
    if (this.computed.length === 0) return input;
    const withKeys = (chunk: Chunk): Chunk => ({
      columns: [
        ...chunk.columns.slice(0, this.inputTypes.length),
        ...this.computed.map(({ compiled }) => computeColumn(ctx, compiled, chunk)),
      ],
      length: chunk.length,
    });
    return mapChunks(input, (chunk) => withBlockingCalls(ctx, () => withKeys(chunk)));
  }

  remove(sorted: Executor): Executor {
    return this.computed.length === 0 ? sorted : selectColumns(sorted, [...this.inputTypes.keys()]);
  }
}
