import type { Scenario } from '../../../checker/contract/scenario.ts';

/** Variables that only one operator reads, and its name in a plan. */
const READERS: Readonly<Record<string, RegExp>> = {
  tidb_enable_parallel_hashagg_spill: /HashAgg/,
  tidb_hash_join_version: /HashJoin/,
  tidb_enable_parallel_apply: /Apply/,
  tidb_mem_quota_apply_cache: /Apply/,
  tidb_enable_pipelined_window_function: /Window/,
  tidb_merge_join_concurrency: /MergeJoin/,
  tidb_streamagg_concurrency: /StreamAgg/,
  tidb_index_join_batch_size: /Index\w*Join/,
  tidb_index_lookup_size: /IndexLookUp|IndexMerge/,
};

/**
 * Without the settings that its statement does not read. That takes no experiment, which a rare
 * race would not pass.
 */
export function withoutUnusedSettings(scenario: Scenario, plan: string): Scenario {
  const isUsed = (setting: string): boolean => {
    const [, name = ''] = /^SET (\w+) =/.exec(setting) ?? [];
    if (name === 'tidb_enable_lazy_cursor_fetch') return scenario.protocol === 'cursor';
    if (name === 'tidb_partition_prune_mode') return /\bPARTITION\b/i.test(scenario.setup.join());
    return plan === '' || (READERS[name]?.test(plan) ?? true);
  };
  return { ...scenario, settings: scenario.settings.filter(isUsed) };
}
