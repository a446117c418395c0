import { formatFlags } from '../../../../base/format-command.ts';
import { formatSize } from '../../../../base/size.ts';
import { VERIFY } from '../../../../cases/ledger/ledger-sql.ts';
import type { ExecutionEnding, ExecutionRecord } from '../../../../checker/contract/execution.ts';
import type { VerificationUsage } from '../../../../reports/model/real-cluster.ts';
import type { RunOptions } from '../../../../runner/settings/options.ts';
import type { RealWorld } from '../real-world.ts';
import { ScaledQuota } from './scaled-quota.ts';

/** Below the need of the scale model's table at its start. */
const ADVICE_FOR_HOT = '--preset=oom --mem-quota=2MB';

const USAGE_ENDINGS: Partial<Record<ExecutionEnding, VerificationUsage['ending']>> = {
  completed: 'completed',
  spilled: 'spilled',
  cancelled: 'cancelled',
  panicked: 'cancelled',
};

/** Follows the ledger's verification on a real TiDB, and gives it a quota that it will reach. */
export class VerificationWatch {
  /** When the safety phase began. */
  startUs = Number.POSITIVE_INFINITY;
  private readonly isScaled: boolean;
  /** Once a verification has been measured. */
  private scaled: ScaledQuota | undefined = undefined;
  private hasRun = false;
  private wasCancelled = false;
  private peakBytes = 0;
  private quotaBytes = 0;
  private hasBreached = false;
  private hasDegraded = false;
  private cancels = true;

  constructor(
    private readonly world: RealWorld,
    private readonly options: RunOptions,
    isDisposable: boolean,
  ) {
    const { rows, onCancel } = options.caseOverrides;
    // These settings ask whether the verification survives under the quota that it really has.
    const keepsQuota = (options.memory.memQuotaBytes ?? rows) !== undefined || onCancel === 'fail';
    this.isScaled = isDisposable && options.preset === 'oom' && !keepsQuota;
  }

  /** A cancelled verification has checked no money, so the next keeps the server's own quota. */
  get nextQuotaBytes(): number | undefined {
    return this.wasCancelled ? undefined : this.scaled?.bytes;
  }

  /** A scaled quota ends below the need, unless there were too few verifications for its steps. */
  whyUnbreached(): string | undefined {
    const { scaled, peakBytes, quotaBytes, hasDegraded } = this;
    if (scaled === undefined || hasDegraded || !this.cancels || quotaBytes > peakBytes / 2)
      return undefined;
    const figures = `${formatSize(peakBytes)} under a quota of ${formatSize(quotaBytes)}`;
    return `the verification needed ${figures}, but never spilled and was never cancelled`;
  }

  /** How to make the verification reach its quota, if it has not and is not on its way. */
  shortfall(): string | undefined {
    const { peakBytes, quotaBytes } = this;
    if (this.hasBreached || !this.hasRun) return undefined;
    if (this.scaled !== undefined && this.elapsed < 1) return undefined;
    const isMeasured = peakBytes > 0 && quotaBytes > 0;
    const figures = isMeasured ? ` (${formatSize(peakBytes)} of ${formatSize(quotaBytes)})` : '';
    const flags =
      this.options.preset === 'oom' && isMeasured
        ? formatFlags({ 'mem-quota': { bytes: 1024 * Math.ceil(peakBytes / 2 / 1024) } })
        : ADVICE_FOR_HOT;
    return `the verification did not reach its quota${figures}: add ${flags}`;
  }

  /** The share of the run time that has passed. */
  private get elapsed(): number {
    return (this.world.nowUs() - this.startUs) / this.options.runTimeUs;
  }

  add({ sql, ending: seen, quotaBytes, memoryBytes = 0, enforcement }: ExecutionRecord): void {
    const ending = USAGE_ENDINGS[seen];
    if (sql !== VERIFY || ending === undefined) return;
    const wasExempt = this.wasCancelled;
    this.wasCancelled = !wasExempt && this.scaled !== undefined && ending === 'cancelled';
    if (wasExempt) return;
    this.hasRun = true;
    this.scaled?.update({ ending, memoryBytes }, this.elapsed);
    if (this.isScaled && memoryBytes > 0) this.scaled ??= new ScaledQuota(memoryBytes);
    this.quotaBytes = quotaBytes;
    this.peakBytes = Math.max(this.peakBytes, memoryBytes);
    this.cancels = enforcement === 'cancels';
    this.hasDegraded ||= ending !== 'completed';
    this.hasBreached ||= this.hasDegraded || (quotaBytes > 0 && memoryBytes > quotaBytes);
  }
}
