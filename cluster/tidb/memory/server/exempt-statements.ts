import type { Profile } from '../../../shared/profiles.ts';
import { nodesIn } from '../../sql/ast/walk.ts';

const DML_KINDS: ReadonlySet<string> = new Set(['insert', 'update', 'delete']);
const QUERY_KINDS: ReadonlySet<string> = new Set(['select', 'set-operation', 'explain', 'execute']);

/**
 * Whether a statement is exempt from the server memory limit: DDL, window functions, CTEs and,
 * until v7.1, DML. TiDB's documentation lists these. Its code has no such list; their memory is
 * simply not tracked.
 */
export function isExempt(tree: unknown, { memory }: Profile): boolean {
  if (typeof tree !== 'object' || tree === null || !('kind' in tree)) return false;
  const changes = DML_KINDS.has(tree.kind as string);
  if (changes ? memory.serverLimit !== 'v8' : !QUERY_KINDS.has(tree.kind as string)) return true;
  const nodes = nodesIn(tree);
  return nodes.some(
    (node) => node.kind === 'window' || ('with' in node && node.with !== undefined),
  );
}
