/**
 * The operators that hold memory, by their names in EXPLAIN. Source: the executors of TiDB v8.5
 * that create a `memory.Tracker`, and those that keep rows without one (Window, Shuffle, Union,
 * UnionScan, SelectLock).
 */
// biome-ignore format: a word list is easier to scan in rows
export const MEMORY_OPERATORS = [
  'HashAgg', 'StreamAgg', 'Expand', 'Sort', 'TopN', 'Window', 'Shuffle', 'HashJoin', 'MergeJoin',
  'IndexJoin', 'IndexHashJoin', 'Apply', 'CTE', 'Union', 'Projection', 'Selection', 'TableReader',
  'IndexReader', 'IndexLookUp', 'IndexMerge', 'UnionScan', 'SelectLock', 'Insert', 'Update', 'Delete',
] as const;

/** They keep rows or keys too, but only some searches generate them. */
const RARE_OPERATORS = [
  'IndexMergeJoin',
  'Batch_Point_Get',
  'Foreign_Key_Check',
  'Foreign_Key_Cascade',
];

/** A cursor is in no plan, but keeps its result as they keep their rows. */
export const CURSOR = 'Cursor';

/** The name under which the log shows a spill of any of {@link CONTAINER_USERS}. */
export const ROW_CONTAINER = 'RowContainer';

const CONTAINER_USERS: readonly string[] = ['HashJoin', 'MergeJoin', 'CTE', CURSOR];
const SPILLING: readonly string[] = ['HashAgg', 'Sort', 'TopN', ...CONTAINER_USERS];

/** Nearly every plan has these. */
const UBIQUITOUS = /^(?:Projection|Selection|TableReader|IndexReader)$/;

/** The operator of a line of a plan, without its indentation and its number. */
export function operatorOf(line: string): string | undefined {
  return /[A-Za-z]+(?:_[A-Za-z]+)*/.exec(line)?.[0];
}

/** The operators of a plan that run in TiDB and hold memory, in the order of the list above. */
export function operatorsIn(plan: string): string[] {
  const atRoot = plan.split('\n').filter((line) => /\sroot\b/.test(line));
  const names = new Set(atRoot.map(operatorOf));
  return [...MEMORY_OPERATORS, ...RARE_OPERATORS].filter((name) => names.has(name));
}

/** The log does not say which operator a spilled row container belongs to. */
export function maySpillContainer(operator: string, spilledBy: readonly string[]): boolean {
  return spilledBy.includes(ROW_CONTAINER) && CONTAINER_USERS.includes(operator);
}

/** The operators that a symptom without a stack may come from: as few as the evidence allows. */
export function suspectsAmong(
  operators: readonly string[] = [],
  spilledBy: readonly string[] = [],
): readonly string[] {
  const hasSpilled = (name: string): boolean =>
    spilledBy.includes(name) || maySpillContainer(name, spilledBy);
  const candidates = [
    operators.filter(hasSpilled),
    SPILLING.filter((name) => spilledBy.includes(name)),
    operators.filter((name) => SPILLING.includes(name)),
    operators.filter((name) => !UBIQUITOUS.test(name)),
  ];
  return candidates.find(({ length }) => length > 0) ?? operators;
}

/**
 * The owners of the spill actions that may have let a breach pass. The users of a row container
 * share its action, so they are one suspect. Through a cursor, TiDB lets a breach of any operator
 * pass, even with spills turned off, so such an execution says nothing about the others.
 */
export function spillActionsAmong(
  operators: readonly string[] = [],
  spilledBy: readonly string[] = [],
): readonly string[] {
  if (operators.includes(CURSOR)) return [CURSOR];
  const owners = suspectsAmong(operators, spilledBy).map((name) =>
    maySpillContainer(name, spilledBy) ? ROW_CONTAINER : name,
  );
  return [...new Set(owners)];
}

/** The others spill only through a row container. The hash join has both implementations. */
const CHUNK_WRITERS: readonly string[] = ['HashAgg', 'Sort', 'TopN', 'HashJoin'];

/** The suspects that may have left a file of whole chunks. */
export function chunkWritersAmong(suspects: readonly string[]): readonly string[] {
  const writers = suspects.filter((name) => CHUNK_WRITERS.includes(name));
  return writers.length > 0 ? writers : suspects;
}

const WITHOUT_TRACKER: readonly string[] = ['Window', 'Shuffle', 'Batch_Point_Get'];

/** The operators that may hold untracked memory. */
export function holdersAmong(operators: readonly string[] = []): readonly string[] {
  const untracked = operators.filter((name) => WITHOUT_TRACKER.includes(name));
  return untracked.length > 0 ? untracked : suspectsAmong(operators);
}
