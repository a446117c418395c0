import type { CommitCounts } from '../../../../reports/model/real-cluster.ts';

/** Older versions have no label `scope`. */
const PREWRITE = '(?:scope="general",)?type="2pc_prewrite"';

/** The series of client-go. */
const SERIES: Readonly<Record<keyof CommitCounts, RegExp>> = {
  twoPhase: series('commit_txn_counter', 'type="ok"'),
  async: series('async_commit_txn_counter', 'type="ok"'),
  onePhase: series('one_pc_txn_counter', 'type="ok"'),
  prewrites: series('txn_regions_num_count', PREWRITE),
  singleRegionPrewrites: series('txn_regions_num_bucket', `${PREWRITE},le="1"`),
  resolvedForward: series('lock_resolver_actions_total', 'type="query_txn_status_committed"'),
  resolvedBack: series('lock_resolver_actions_total', 'type="query_txn_status_rolled_back"'),
};

function series(name: string, labels: string): RegExp {
  return new RegExp(`\\ntidb_tikvclient_${name}\\{${labels}\\} (\\S+)`);
}

const NAMES = Object.keys(SERIES) as (keyof CommitCounts)[];

function countsFrom(count: (name: keyof CommitCounts) => number): CommitCounts {
  return Object.fromEntries(NAMES.map((name) => [name, count(name)])) as Record<
    keyof CommitCounts,
    number
  >;
}

/** Sums the commits of all TiDB nodes since their first scrape, across restarts. */
export class CommitMetrics {
  total: CommitCounts | undefined = undefined;
  private readonly latest = new Map<number, CommitCounts>();

  add(node: number, metrics: string): void {
    if (!SERIES.twoPhase.test(metrics)) return;
    const now = countsFrom((name) => Number(SERIES[name].exec(metrics)?.[1] ?? 0));
    const before = this.latest.get(node) ?? now;
    const hasRestarted = NAMES.some((name) => now[name] < before[name]);
    this.latest.set(node, now);
    this.total = countsFrom(
      (name) => (this.total?.[name] ?? 0) + now[name] - (hasRestarted ? 0 : before[name]),
    );
  }
}
