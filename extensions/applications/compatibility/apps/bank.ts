/** The small bank that is written once with each library. */

export interface Profile {
  readonly tier: string;
  readonly tags: readonly string[];
}

export interface Details {
  readonly to: number;
}

export interface Statement {
  readonly profile: unknown;
  readonly transfers: readonly { readonly id: number; readonly details: unknown }[];
}

/** The exports of each file in `libraries/`. */
export interface Bank {
  /** Creates both tables, then narrows `transfers.note` to 20 characters. */
  migrate(): Promise<unknown>;
  open(id: number, profile: Profile): Promise<unknown>;
  /** Moves 1 between two accounts and records that, in one transaction. */
  transfer(id: number, from: number, to: number): Promise<unknown>;
  /** An account with its outgoing transfers, if a JSON path filter finds that tier. */
  statement(id: number, tier: string): Promise<Statement | undefined>;
}

export const { DATABASE_URL = '' } = process.env;
export const POOL_SIZE = 3;
