import { Hash64 } from '../../ledger/result-digest.ts';

/** A result as its number of rows and two checksums. For a write, `rows` are those affected. */
export class RowDigest {
  rows = 0;
  private sum = 0;
  private readonly sequence = new Hash64();

  /** @param hash 32 bits of one row */
  add(hash: number): void {
    this.rows++;
    this.sum = (this.sum + hash) | 0;
    this.sequence.add(hash);
  }

  equals(other: RowDigest, isOrdered: boolean): boolean {
    const hasSameRows = this.rows === other.rows && this.sum === other.sum;
    return hasSameRows && (!isOrdered || this.sequence.hex() === other.sequence.hex());
  }
}
