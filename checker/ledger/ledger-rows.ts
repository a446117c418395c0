import type { Op } from '../history.ts';
import { LEDGER_F, type LoadValue } from './ledger-ops.ts';

const ROWS_PER_TRANSFER = 2;

interface SizedVerification {
  readonly invokedAtUs: number;
  readonly rows: number;
}

/**
 * The size of the ledger's table when each verification began: the rows that had been loaded, and
 * those of the transfers that had been acknowledged.
 */
export class LedgerRows {
  private rows = 0;
  /** When the transfers since the latest verification were acknowledged. */
  private transfersUs: number[] = [];
  /** One client runs them all, so they are in order. */
  private readonly verifications: SizedVerification[] = [];

  observe({ f, outcome, value, invokedAtUs, completedAtUs }: Op): void {
    if (f === LEDGER_F.transfer && outcome === 'ok') {
      this.rows += ROWS_PER_TRANSFER;
      this.transfersUs.push(completedAtUs);
    } else if (f === LEDGER_F.load && outcome === 'ok') {
      const { from, until } = value as LoadValue;
      this.rows += until - from;
    } else if (f === LEDGER_F.verify) {
      const later = this.transfersUs.filter((atUs) => atUs > invokedAtUs).length;
      const rows = this.rows - ROWS_PER_TRANSFER * later;
      this.verifications.push({ invokedAtUs, rows });
      this.transfersUs = [];
    }
  }

  /** Adds the rows to the records of verifications. The records must be in order of their start. */
  addTo<Timed extends { readonly fromUs: number; readonly isVerification: boolean }>(
    records: readonly Timed[],
  ): (Timed & { readonly rows?: number })[] {
    const { verifications } = this;
    let at = 0;
    return records.map((record) => {
      if (!record.isVerification) return record;
      while ((verifications[at + 1]?.invokedAtUs ?? Infinity) <= record.fromUs) at++;
      const latest = verifications[at];
      return latest ? { ...record, rows: latest.rows } : record;
    });
  }
}
