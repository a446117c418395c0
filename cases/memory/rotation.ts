import { cached } from '../../base/cached.ts';
import type { Scenario, ServerSettings } from '../../checker/contract/scenario.ts';
import type { Choices } from '../shared/choices.ts';
import { AMPLE_QUOTA_BYTES } from './execute/ample-quota.ts';
import { OTHER_JOINS, SPILLING_JOINS } from './generate/join-variants.ts';
import type { Generator } from './generate/query.ts';
import { AGGREGATIONS_AND_SORTS } from './generate/spill-variants.ts';
import type { OperatorVariant } from './generate/variant.ts';

const SPILLING = [...AGGREGATIONS_AND_SORTS, ...SPILLING_JOINS];

export const VARIANT_COUNT = SPILLING.length + OTHER_JOINS.length;

/**
 * Its time for each second of other statements: until they have met every operator, then until
 * every variant has run, and afterwards.
 */
const TIME_RATIO = { atFirst: 0.5, untilComplete: 2, later: 0.25 };

/**
 * Takes the variants of the operators in turn, those that spill first. Random statements would need
 * hours to meet them all.
 */
export class Rotation {
  private readonly remaining = new Map<readonly unknown[], unknown[]>();
  private turns = 0;
  private creditUs = 0;

  constructor(private readonly choices: Choices) {}

  /** Accounts for the time of a statement. */
  spend(tookUs: number, isOwn: boolean, hasMetOperators = true): void {
    const afterOperators = this.turns < VARIANT_COUNT ? 'untilComplete' : 'later';
    const ratio = TIME_RATIO[hasMetOperators ? afterOperators : 'atFirst'];
    this.creditUs += isOwn ? -tookUs : ratio * tookUs;
  }

  /**
   * Undefined if a random statement is due.
   *
   * @param known the variables that the server has, and that may be set
   */
  next(
    generator: Generator,
    known: ReadonlySet<string>,
    server: ServerSettings,
  ): Scenario | undefined {
    const { choices, rotate } = this;
    const { ofVariants: table, setup } = generator.tables;
    if (table === undefined || !generator.hasFullSql || this.creditUs < 0) return undefined;
    const pair = this.nextVariant(server)({ ...generator, table, rotate });
    // With small chunks and pages the operator holds most of the memory, so its spill succeeds.
    const settings = Object.entries({
      tidb_executor_concurrency: choices.pick([2, 2, 3, 5]),
      tidb_max_chunk_size: choices.pick([32, 32, 128]),
      tidb_max_paging_size: 128,
      tidb_index_join_batch_size: 64,
      tidb_hash_join_version: "'optimized'",
      ...pair.settings,
    }).flatMap(([name, value]) => (known.has(name) ? `SET ${name} = ${value}` : []));
    return { ...pair, setup, settings, past: [], quotaBytes: AMPLE_QUOTA_BYTES, server };
  }

  /** Once all have run, a round with a limited storage takes only those that spill. */
  private nextVariant({ tmpStorageQuotaBytes }: ServerSettings): OperatorVariant {
    if (tmpStorageQuotaBytes !== undefined && this.turns >= VARIANT_COUNT)
      return this.choices.pick(SPILLING);
    return this.rotate(this.turns++ % VARIANT_COUNT < SPILLING.length ? SPILLING : OTHER_JOINS);
  }

  private readonly rotate = <T>(items: readonly T[]): T => {
    const left = cached(this.remaining, items, () => []);
    if (left.length === 0) left.push(...this.choices.some(items, items.length, items.length));
    return left.pop() as T;
  };
}
