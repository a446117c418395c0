/**
 * A known defect of TiDB: an UPDATE with a join skips only the rows that it has changed already
 * (`UpdateExec.exec` in `executor/update.go`). With CLIENT_FOUND_ROWS it therefore counts an
 * unchanged row once for each of its partners. Most runs meet it, so its script is fixed.
 */
import type { ScriptValue } from '../../checker/generated-sql/records.ts';
import type { Session } from '../../cluster/shared/session.ts';
import { rowsAffected, rowsFound } from './compare-response.ts';
import { NAME_PREFIX } from './model/tables.ts';
import { scriptLines } from './reduce-script.ts';
import { Transcript } from './transcript.ts';

const TABLE = `${NAME_PREFIX}t0`;
const ROWS = ['(1, 5)', '(2, 5)'];

/** Runs the shortest script of the defect. Undefined if the server's count is right. */
export async function overcountScript(session: Session): Promise<ScriptValue | undefined> {
  const transcript = new Transcript(session, 'reduced_');
  await transcript.execute(`DROP TABLE IF EXISTS ${TABLE}`);
  await transcript.execute(`CREATE TABLE ${TABLE} (id INT PRIMARY KEY, g INT)`);
  await transcript.execute(`INSERT INTO ${TABLE} VALUES ${ROWS.join(', ')}`);
  const { affectedRows } = await transcript.execute(
    `UPDATE ${TABLE} a JOIN ${TABLE} b ON a.g = b.g SET a.g = a.g`,
  );
  if (affectedRows <= ROWS.length) return undefined;
  const { mismatch } = transcript.mismatch({
    check: 'writes',
    expected: rowsFound(ROWS.length),
    observed: rowsAffected(affectedRows),
  });
  return { check: 'writes', replays: 1, lines: scriptLines(transcript.statements, mismatch) };
}
