import type { FaultRecord } from '../../nemesis/faults/fault.ts';
import type { RunReport } from '../../reports/model/run-report.ts';

/** What happened in one seed on a local cluster, by its report rather than its plan. */
export class SeedIngredients {
  private readonly faults: readonly FaultRecord[];

  constructor(private readonly report: RunReport) {
    this.faults = report.faults.filter(({ tookEffect }) => tookEffect);
  }

  /** Whether successful operations had each of these styles, table features or switches. */
  ran(...dimensions: readonly string[]): boolean {
    return dimensions.every((name) => (this.report.summary.dimensions?.[name] ?? 0) > 0);
  }

  /** Whether each of these fault points has fired. */
  fired(...points: readonly string[]): boolean {
    return points.every((point) => this.met('point', point));
  }

  /** @param hit the start of the name of a node, or of a scheduler */
  met(fault: string, hit = '', effect = /^/): boolean {
    return this.matching(fault, hit).some((record) => effect.test(record.effect));
  }

  isCase(...names: readonly string[]): boolean {
    return names.includes(this.report.summary.case);
  }

  hasTransactions(mode: 'optimistic' | 'pessimistic'): boolean {
    const set = this.report.configuration.find(({ name }) => name === 'txn-mode')?.value;
    return set === 'mixed' || (set ?? 'pessimistic') === mode;
  }

  get hasAsyncCommits(): boolean {
    return (this.report.summary.servers?.commits?.async ?? 0) > 0;
  }

  get hasPeerMoves(): boolean {
    return (this.report.summary.servers?.regionChanges?.peerMoves ?? 0) > 0;
  }

  /** Whether the fault overlapped the addition of an index. */
  metNewIndex(fault: string, hit: string): boolean {
    return this.changes(/ADD (?:UNIQUE )?INDEX/).some((change) =>
      this.matching(fault, hit).some((record) => overlap(change, record)),
    );
  }

  /** Of two such jobs at once, a TiDB with the fix refuses the second with error 8245. */
  get hasModifiedTwice(): boolean {
    const refused = this.report.faults.filter(({ note }) => note.startsWith('8245 '));
    const done = this.changes(/MODIFY COLUMN/);
    return done.some((one) =>
      [...done, ...refused].some((other) => one !== other && overlap(one, other)),
    );
  }

  private changes(clause: RegExp): FaultRecord[] {
    return this.matching('schema_change', '').filter(({ effect }) => clause.test(effect));
  }

  private matching(kind: string, name: string): FaultRecord[] {
    return this.faults.filter(
      ({ fault, target, hit }) => fault === kind && (target === name || hit.startsWith(name)),
    );
  }
}

function overlap(a: FaultRecord, b: FaultRecord): boolean {
  return a.atUs < b.untilUs && b.atUs < a.untilUs;
}
