import type { HistoryChecker } from '../../checker/checker.ts';
import { LedgerChecker } from '../../checker/ledger/ledger.ts';
import { agedKeys, LEDGER_KEYS, LEDGER_LAYOUT } from '../../checker/ledger/ledger-keys.ts';
import { LoadedLedger } from '../../checker/ledger/loaded-ledger.ts';
import type { CaseKeys } from '../../checker/timestamps/of-run.ts';
import type { Case, CaseContext } from '../shared/case.ts';
import type { CaseClient } from '../shared/client/case-client.ts';
import type { Deadline } from '../shared/client/deadline.ts';
import { ReadTable } from '../shared/reads/index.ts';
import { ENDING_ROLES, type Ledger, type LedgerRole, ROLES } from './ledger.ts';
import { LedgerClients } from './ledger-clients.ts';
import { insertLedger, type LoadLedger } from './ledger-loader.ts';
import {
  type LedgerOptions,
  ledgerSettings,
  pastTransfers,
  validateLedgerOptions,
} from './ledger-options.ts';
import { LEDGER_TABLE } from './ledger-sql.ts';
import { TableSlices } from './ledger-table-scan.ts';

/** Takes the roles of `ledger.ts` through the phases of a run. */
export class LedgerCase implements Case {
  readonly name = 'ledger';
  readonly keys: CaseKeys;
  readonly steadyLoad: Case['steadyLoad'];
  readonly table = LEDGER_TABLE;
  readonly readTable: ReadTable;
  readonly settings: readonly (readonly [string, string])[];
  private readonly ledger: Ledger;
  private readonly looping = new Map<LedgerRole, readonly CaseClient[]>();

  /**
   * Throws a RangeError for invalid options.
   *
   * @param rng the streams of the run's seed, so that a past can be checked without a run
   * @param load creates the initial rows; by default with INSERT, as tipocket does
   */
  constructor(options: LedgerOptions, rng?: CaseContext['rng'], load: LoadLedger = insertLedger) {
    validateLedgerOptions(options);
    const { accounts, thinkUs } = options;
    const transfers = pastTransfers(options);
    let aged: LoadedLedger | undefined;
    if (transfers > 0) {
      if (rng === undefined) throw new RangeError('ledger-age needs the seed of the run');
      aged = new LoadedLedger(accounts, transfers, rng('ledger-load'));
    }
    this.steadyLoad = { loadedRows: accounts + 2 * transfers, thinkUs };
    this.keys = aged ? agedKeys(aged) : LEDGER_KEYS;
    this.readTable = new ReadTable(LEDGER_TABLE, LEDGER_LAYOUT, options);
    this.settings = ledgerSettings(options);
    const clients = new LedgerClients(options, this.readTable);
    const slices = new TableSlices(accounts);
    this.ledger = { options, clients, slices, load, aged, lastVerificationUs: 0 };
  }

  get livenessBoundUs(): number {
    return this.ledger.options.livenessBoundUs;
  }

  get usesServer(): boolean {
    const { quotaProbe, serverLimitProbe } = this.ledger.options;
    return quotaProbe === 'on' || serverLimitProbe === 'on';
  }

  async setup(ctx: CaseContext): Promise<void> {
    for (const role of ROLES) await role.setup?.(ctx, this.ledger);
  }

  async run(ctx: CaseContext, deadline: Deadline): Promise<void> {
    for (const role of ROLES) this.looping.set(role, role.loop?.(ctx, this.ledger) ?? []);
    const loops = [...this.looping.values()].flat().map((client) => client.start(deadline));
    await Promise.race([Promise.all(loops), deadline.reached()]);
  }

  async finish(ctx: CaseContext): Promise<void> {
    for (const role of ENDING_ROLES)
      await role.end?.(ctx, this.ledger, this.looping.get(role) ?? []);
  }

  checker(): HistoryChecker {
    return new LedgerChecker(this.ledger.options, this.ledger.aged);
  }
}
