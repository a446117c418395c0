import { RowDigest } from '../../cases/memory/execute/row-digest.ts';
import type {
  PressureSession,
  ServerAccess,
  StatementFigures,
} from '../../cases/memory/server-access.ts';
import type { Aftermath } from '../../checker/contract/execution.ts';
import type { SecondEvent } from '../../checker/contract/scenario.ts';
import type { QueryResult, SessionSource } from '../../cluster/shared/session.ts';
import { hashText } from '../../cluster/sim/rng.ts';

/** A simulated TiDB node, as the case `memory` uses it. */
export class SimulatedAccess implements ServerAccess {
  readonly events: readonly SecondEvent[] = ['KILL', 'time limit', 'disconnect'];

  constructor(private readonly source: SessionSource) {}

  async connect(): Promise<PressureSession> {
    const session = await this.source.connect();
    return {
      id: session.id,
      execute: (sql) => session.execute(sql),
      digest: async (sql) => digestOf(await session.execute(sql)),
      close: () => session.close(),
    };
  }

  async watch(): Promise<() => Promise<StatementFigures>> {
    return async () => ({});
  }

  /** The nodes report their panics and leaks themselves (`checker/quota/`). */
  async aftermath(): Promise<Aftermath> {
    return {};
  }
}

function digestOf({ rows, affectedRows }: QueryResult): RowDigest {
  const digest = new RowDigest();
  digest.rows = affectedRows;
  for (const row of rows) {
    const cells = row.map((cell) =>
      typeof cell === 'object' ? Object.values(cell ?? ['NULL']) : cell,
    );
    digest.add(hashText(cells.join()));
  }
  return digest;
}
