import { Projection } from '../executor/basic/projection.ts';
import { PointGet } from '../executor/read/point-get.ts';
import type { Planned } from '../planner/index.ts';

/**
 * Whether a query reads only one key, so that it is consistent without a snapshot. Source: TiDB
 * `IsPointGetWithPKOrUniqueKeyByAutoCommit`.
 */
export function isSingleKeyRead({ body, subqueries }: Planned): boolean {
  if (body.kind !== 'query' || subqueries.length > 0) return false;
  const reader = body.plan instanceof Projection ? body.plan.inputs[0] : body.plan;
  return reader instanceof PointGet && reader.readsOneKey;
}
