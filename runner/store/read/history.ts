/** The reader of a history's lines. Their format is in `run.json`. */
import type { Op } from '../../../checker/history.ts';
import { FileFormat } from '../file-format.ts';
import { opToFormat2 } from '../upgrade/history.ts';

export const HISTORY: FileFormat<Op> = new FileFormat({ 2: opToFormat2 });

/** Throws a `SyntaxError` for a line that a kill has torn. */
export function parseOp(line: string, format: number): Op {
  return HISTORY.migrate(JSON.parse(line), format);
}
