import type { CaseContext } from '../shared/case.ts';
import { Client } from '../shared/client/client.ts';
import type { ReadTable } from '../shared/reads/index.ts';
import type { LedgerOptions } from './ledger-options.ts';
import { READERS } from './ledger-reader.ts';

/** Number of concurrent loaders, as in tipocket. */
const LOADERS = 100;

type Group = 'workers' | 'verifier' | 'loaders' | 'readers' | 'search' | 'probe' | 'limit-probe';

/** Creates the ledger's clients, each with its own process number in the history. */
export class LedgerClients {
  private readonly numbers = new Map<Group, readonly number[]>();
  private processes = 0;

  constructor(
    private readonly options: LedgerOptions,
    private readonly readTable: ReadTable,
  ) {
    const { concurrency, memoryMix, quotaProbe } = options;
    // A number selects a client's node and random stream, so this order is part of every trace.
    this.reserve('workers', concurrency);
    this.reserve('verifier', 1);
    this.reserve('loaders', LOADERS);
    if (memoryMix !== undefined) this.reserve('readers', READERS);
    if (quotaProbe === 'on') {
      this.reserve('search', 1);
      this.reserve('probe', 1);
    }
    if (options.serverLimitProbe === 'on') this.reserve('limit-probe', 1);
  }

  /** New clients for all numbers of a group; none if the options leave the group out. */
  all(ctx: CaseContext, group: Group): Client[] {
    return (this.numbers.get(group) ?? []).map((process) => this.create(ctx, process));
  }

  one(ctx: CaseContext, group: Group, index = 0): Client {
    const process = this.numbers.get(group)?.[index];
    if (process === undefined)
      throw new RangeError(`the ledger has no client ${index} of ${group}`);
    return this.create(ctx, process);
  }

  private reserve(group: Group, count: number): void {
    const numbers = Array.from({ length: count }, () => this.processes++);
    this.numbers.set(group, numbers);
  }

  private create(ctx: CaseContext, process: number): Client {
    const { connect, thinkUs, txnStyles, txnMode } = this.options;
    const spread = connect === 'spread';
    return new Client(ctx, {
      process,
      processes: this.processes,
      node: spread ? process : 0,
      spread,
      thinkUs,
      txnStyles,
      txnMode,
      readTable: this.readTable,
      declaresResponses: true,
    });
  }
}
