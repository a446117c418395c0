/** What kept a request from being served, as the simulator knows it. No node may act on it. */
export interface Disruption {
  /** `recovery`: the targets had no leader, or had yet to complete or report a change. */
  readonly effect: 'down' | 'pause' | 'link' | 'disk' | 'point' | 'recovery';
  /** The names of the nodes, for a link of both its ends; or the name of a fault point. */
  readonly targets: readonly string[];
  readonly atUs: number;
}
