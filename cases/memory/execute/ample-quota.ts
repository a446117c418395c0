/** The quota of a statement without pressure. It is TiDB's default, and still bounds the server. */
export const AMPLE_QUOTA_BYTES = 2 ** 30;

export function quotaSql(bytes: number): string {
  return `SET tidb_mem_quota_query = ${bytes}`;
}
