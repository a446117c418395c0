/** The result of one seed of an application. */
export interface LibrarySeedResult {
  readonly seed: string;
  readonly hash: string;
  /** Events that show what the seed exercised, such as `transfers`, with their numbers. */
  readonly counts: Readonly<Record<string, number>>;
  /** The checks that were not valid. */
  readonly problems: readonly {
    readonly name: string;
    readonly verdict: string;
    readonly cause: string;
  }[];
}
