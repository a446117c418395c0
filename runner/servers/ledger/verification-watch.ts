import { formatSize } from '../../../base/size.ts';
import { VERIFY } from '../../../cases/ledger/ledger-sql.ts';
import { isCancellation, setQuota } from '../../../cases/ledger/session-quota.ts';
import { ignoreFailure } from '../../../cases/responses.ts';
import type { QueryResult, Session } from '../../../cluster/shared/session.ts';
import type { VerificationUsage } from '../../../reports/model/real-cluster.ts';
import type { RunOptions } from '../../settings/options.ts';
import { EvenSample } from '../cluster/even-sample.ts';
import { watchUsage } from '../evidence/statement-usage.ts';
import type { RealWorld } from '../real-world.ts';
import { variableOf } from '../server-queries.ts';
import { ScaledQuota } from './scaled-quota.ts';

/** Below the need of the scale model's table at its start. */
const ADVICE_FOR_HOT = '--preset=oom --mem-quota=2MB';

/** Measures the ledger's verification on a real TiDB, and gives it a quota that it will reach. */
export class VerificationWatch {
  readonly usages = new EvenSample<VerificationUsage>();
  /** When the safety phase began. */
  startUs = Number.POSITIVE_INFINITY;
  private readonly isScaled: boolean;
  /** Once a verification has been measured. */
  private scaled: ScaledQuota | undefined = undefined;
  private peakBytes = 0;
  private quotaBytes = 0;
  private hasBreached = false;

  constructor(
    private readonly world: RealWorld,
    private readonly options: RunOptions,
    isDisposable: boolean,
  ) {
    this.isScaled =
      isDisposable && options.preset === 'oom' && options.memory.memQuotaBytes === undefined;
  }

  watching(session: Session, node: number): Session {
    return {
      id: session.id,
      execute: (sql) => (sql === VERIFY ? this.verify(session, node) : session.execute(sql)),
      close: () => session.close(),
    };
  }

  /** How to make the verification reach its quota, if it has not and is not on its way. */
  shortfall(): string | undefined {
    const { peakBytes, quotaBytes } = this;
    if (this.hasBreached || this.usages.items.length === 0) return undefined;
    if (this.scaled !== undefined && this.elapsed < 1) return undefined;
    const isMeasured = peakBytes > 0 && quotaBytes > 0;
    const figures = isMeasured ? ` (${formatSize(peakBytes)} of ${formatSize(quotaBytes)})` : '';
    const flags =
      this.options.preset === 'oom' && isMeasured
        ? `--mem-quota=${Math.ceil(peakBytes / 2 / 1024)}KB`
        : ADVICE_FOR_HOT;
    return `the verification did not reach its quota${figures}: add ${flags}`;
  }

  /** The share of the run time that has passed. */
  private get elapsed(): number {
    return (this.world.nowUs() - this.startUs) / this.options.runTimeUs;
  }

  /** Only this statement gets the scaled quota, so the total can still be checked in parts. */
  private async verify(session: Session, node: number): Promise<QueryResult> {
    const usualBytes = Number(await variableOf(session, 'tidb_mem_quota_query'));
    const scaledBytes = this.scaled?.bytes;
    if (scaledBytes === undefined) return this.measure(session, node, Math.max(0, usualBytes));
    await setQuota(session, scaledBytes);
    try {
      return await this.measure(session, node, scaledBytes);
    } finally {
      await setQuota(session, usualBytes).catch(ignoreFailure);
    }
  }

  private async measure(session: Session, node: number, quotaBytes: number): Promise<QueryResult> {
    const { world } = this;
    const readUsage = await world.source
      .connect(node)
      .then((observer) => watchUsage(observer, VERIFY))
      .catch(ignoreFailure);
    const fromUs = world.nowUs();
    const result = await session.execute(VERIFY).catch(async (error: unknown) => {
      const usage = await readUsage?.();
      if (isCancellation(error)) this.note('cancelled', quotaBytes, usage?.memoryBytes);
      throw error;
    });
    const usage = await readUsage?.();
    const ending = usage?.diskBytes ? 'spilled' : 'completed';
    this.note(ending, quotaBytes, usage?.memoryBytes);
    if (ending === 'spilled')
      world.contract
        ?.sessionsOn(node)
        .addSpill({ sql: VERIFY, quotaBytes, ending, ...usage }, fromUs);
    return result;
  }

  private note(ending: VerificationUsage['ending'], quotaBytes: number, memoryBytes = 0): void {
    this.usages.add({
      atUs: this.world.nowUs(),
      ending,
      quotaBytes,
      ...(memoryBytes > 0 && { memoryBytes }),
    });
    this.scaled?.update({ ending, memoryBytes }, this.elapsed);
    if (this.isScaled && memoryBytes > 0) this.scaled ??= new ScaledQuota(memoryBytes);
    this.quotaBytes = quotaBytes;
    this.peakBytes = Math.max(this.peakBytes, memoryBytes);
    this.hasBreached ||= ending !== 'completed' || (quotaBytes > 0 && memoryBytes > quotaBytes);
  }
}
