/**
 * Labels of the trackers that do not belong to a plan operator; an operator's tracker is labelled
 * with its plan id. Source: TiDB `util/memory/tracker.go`.
 */

export const LABEL_STATEMENT = -1;
/** Rows spilled to a file. */
export const LABEL_LIST_IN_DISK = -9;
/** Rows of a container that may spill. */
export const LABEL_ROW_CONTAINER = -10;
/** All temporary files of a node. */
export const LABEL_GLOBAL_STORAGE = -11;
export const LABEL_GLOBAL_MEMORY = -12;
export const LABEL_BUILD_SIDE = -13;
export const LABEL_SORTED_ROWS = -14;
/** Rows of a recursive common table expression. */
export const LABEL_CTE = -19;
/** A session and its statements; from v6.4. */
export const LABEL_SESSION = -27;
/** A transaction's write buffer. */
export const LABEL_MEM_BUFFER = -28;

export const TRACKER_NAMES: Readonly<Record<number, string>> = {
  [LABEL_STATEMENT]: 'statement',
  [LABEL_LIST_IN_DISK]: 'file of spilled rows',
  [LABEL_ROW_CONTAINER]: 'rows that may spill',
  [LABEL_GLOBAL_STORAGE]: 'temporary files',
  [LABEL_GLOBAL_MEMORY]: 'node',
  [LABEL_BUILD_SIDE]: 'build side',
  [LABEL_SORTED_ROWS]: 'rows to sort',
  [LABEL_CTE]: 'CTE rows',
  [LABEL_SESSION]: 'session',
  [LABEL_MEM_BUFFER]: 'buffered writes',
};
