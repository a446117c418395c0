import type { AnalyzedPlan } from '../../checker/contract/row-counts.ts';
import type { RowSink } from '../../runner/mysql-client/mysql-session.ts';

/** Collects the output of EXPLAIN ANALYZE. */
export class PlanSink implements RowSink {
  private names: readonly string[] = [];
  private readonly lines: string[][] = [];

  get plan(): AnalyzedPlan {
    return { columns: this.names, rows: this.lines };
  }

  columns(fields: readonly { readonly name: string }[]): void {
    this.names = fields.map(({ name }) => name);
  }

  row(values: readonly (Buffer | null)[]): void {
    this.lines.push(values.map(String));
  }
}
