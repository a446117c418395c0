import type { Session } from '../../../../cluster/shared/session.ts';
import type { PdApi } from '../../connect/pd-api.ts';
import { PREDICTABLE_BALANCE } from '../../connect/pd-snapshot.ts';
import { DEFAULT_DATABASE } from '../../connect/test-database.ts';

/** The servers change these themselves. */
const VOLATILE = /^tidb_(?:config|gc_|last_|current_)/;

/** The settings of a new TiDB cluster that a run may change. */
export class InitialState {
  private constructor(
    private readonly variables: ReadonlyMap<string, string>,
    private readonly schedule: Readonly<Record<string, unknown>>,
  ) {}

  static async read(session: Session, pd: PdApi): Promise<InitialState> {
    const ofAudit = Object.entries(await pd.schedule()).filter(
      ([name]) => name.endsWith('-schedule-limit') || name in PREDICTABLE_BALANCE,
    );
    return new InitialState(await globalVariables(session), Object.fromEntries(ofAudit));
  }

  /** `DEFAULT` would not do: a new cluster does not have the default of every variable. */
  async restore(session: Session, pd: PdApi): Promise<void> {
    await pd.configure(this.schedule);
    for (const [name, value] of await globalVariables(session)) {
      const initial = this.variables.get(name) ?? value;
      if (initial === value) continue;
      await session.execute(
        `SET GLOBAL ${name} = ${/^-?\d+$/.test(initial) ? initial : `'${initial}'`}`,
      );
    }
    await session.execute(`DROP DATABASE IF EXISTS ${DEFAULT_DATABASE}`);
  }
}

async function globalVariables(session: Session): Promise<Map<string, string>> {
  const { rows } = await session.execute("SHOW GLOBAL VARIABLES LIKE 'tidb%'");
  const all = rows.map(([name, value]) => [String(name), String(value)] as const);
  return new Map(all.filter(([name]) => !VOLATILE.test(name)));
}
