import { ER } from '../../../base/error-codes.ts';
import { SERVER_DEFECTS } from '../../../checker/statements/error-kinds.ts';
import { classifyFailure, SqlError } from '../../../cluster/shared/errors.ts';
import type { Session } from '../../../cluster/shared/session.ts';
import type { Choices } from '../../shared/choices.ts';
import type { Client } from '../../shared/client/client.ts';
import { type ArrivalSchedule, PacedClient } from '../../shared/client/pacing.ts';
import { COMMITTED, failureText, giveUp, isErrorOf, numberOf } from '../../shared/responses.ts';
import { NAME_PREFIX } from '../model/tables.ts';
import {
  beginSql,
  DEFERRED_CHECKS,
  PIPELINED_DML,
  type ServerTraits,
  sessionSettings,
} from '../server.ts';
import { MismatchFound, Transcript } from '../transcript.ts';
import type { Conflict, SharedRow, SharedRows } from './shared-rows.ts';

const TABLE = `${NAME_PREFIX}shared`;
/** Values of each unique key: few, so that most writes meet another row or another client. */
const KEYS = 4;

export function sharedTableSql(choices: Choices): string[] {
  const kind = choices.pick(['CLUSTERED', 'NONCLUSTERED']);
  const keys = `PRIMARY KEY (id) /*T![clustered_index] ${kind} */, UNIQUE KEY by_code (code)`;
  return [
    `DROP TABLE IF EXISTS ${TABLE}`,
    `CREATE TABLE ${TABLE} (id INT NOT NULL, code INT NOT NULL, token INT NOT NULL, ${keys})`,
  ];
}

export interface ContenderOptions {
  readonly number: number;
  readonly server: ServerTraits;
  readonly choices: Choices;
  readonly rows: SharedRows;
  readonly schedule: ArrivalSchedule | undefined;
  found(): void;
}

/** The tokens that an operation inserts and deletes, if it commits. */
interface Changes {
  inserts?: number | undefined;
  deletes?: number | undefined;
  /** Whether it may have locked a key that it has not written. */
  hasOnlyLocked?: boolean;
  isCommitSent: boolean;
}

/**
 * A client that competes with the others for the unique keys of one small table. Each operation
 * reads the table and its index, then deletes a row, changes its key, or inserts one.
 */
export class Contender extends PacedClient {
  /** The session whose variables are set. */
  private prepared: Session | undefined = undefined;
  /** After the heal it only reads, because a write may lose a conflict any number of times. */
  isReadOnly = false;

  constructor(
    client: Client,
    private readonly options: ContenderOptions,
  ) {
    super(`contender-${options.number}`, client, options.schedule);
  }

  async attempt(untilUs: number): Promise<boolean> {
    const session = await this.client.open(untilUs);
    if (session === undefined) return false;
    const transcript = new Transcript(session, NAME_PREFIX);
    let found: MismatchFound | undefined;
    const begun = this.begun('contend', () => transcript.record(found?.mismatch));
    const changes: Changes = { isCommitSent: false };
    let end = COMMITTED;
    try {
      await this.operate(transcript, changes);
      this.committed(changes, transcript);
    } catch (error) {
      found = mismatchOf(error, transcript);
      const outcome = classifyFailure(error, changes.isCommitSent);
      if (found === undefined) {
        if (outcome === 'fail') this.undo(changes);
        end = await giveUp(session, error, outcome);
      } else {
        this.options.found();
        this.client.takeTransaction();
        end = { ...COMMITTED, sessionUsable: false };
      }
    }
    return this.complete(begun, end);
  }

  private async operate(transcript: Transcript, changes: Changes): Promise<void> {
    const { choices, server } = this.options;
    await this.prepare(transcript);
    const fromUs = this.ctx.nowUs();
    await transcript.execute(beginSql(server));
    const rows = await this.read(transcript, fromUs);
    const change = () => this.change(choices.pick(rows), transcript, changes);
    const insert = () => this.insert(transcript, changes);
    const plans = rows.length === 0 ? [[insert]] : [[insert], [change], [change, insert]];
    const writes = this.isReadOnly ? [] : choices.pick(plans);
    const autocommits = writes.length === 1 && choices.oneIn(3);
    if (autocommits) await transcript.execute('ROLLBACK');
    changes.isCommitSent = autocommits;
    for (const write of writes) await write();
    changes.isCommitSent = true;
    if (!autocommits) await transcript.execute('COMMIT');
  }

  /** Every third client defers the uniqueness checks of pessimistic transactions to the commit. */
  private get defersChecks(): boolean {
    const { number, server } = this.options;
    return number % 3 === 1 && server.canDefer === true;
  }

  /** Every second client pipelines its autocommit writes, whose flushes then meet locks. */
  private async prepare(transcript: Transcript): Promise<void> {
    const { number, server } = this.options;
    if (this.prepared === transcript.session) return;
    for (const sql of sessionSettings(server.dialect)) await transcript.executeAside(sql);
    try {
      if (this.defersChecks) await transcript.execute(`SET ${DEFERRED_CHECKS}`);
      if (number % 2 === 0 && server.hasAllPaths)
        await transcript.execute(`SET ${PIPELINED_DML.join(', ')}`);
    } catch (error) {
      if (!(error instanceof SqlError && error.code === ER.UNKNOWN_SYSTEM_VARIABLE)) throw error;
    }
    this.prepared = transcript.session;
  }

  private async read(transcript: Transcript, fromUs: number): Promise<SharedRow[]> {
    const select = async (hint: string): Promise<number[][]> => {
      const sql = `SELECT id, code, token FROM ${TABLE} ${hint} ORDER BY code, id`;
      return (await transcript.execute(sql)).rows.map((row) => row.map(numberOf));
    };
    const inTable = await select('USE INDEX ()');
    const rows = inTable.map(([id = 0, code = 0, token = 0]) => ({ id, code, token }));
    transcript.count('conflicts');
    report(this.options.rows.read(rows, fromUs), transcript);
    const inIndex = await select('FORCE INDEX (by_code)');
    const [expected = '', observed = ''] = [inTable, inIndex].map((all) => JSON.stringify(all));
    if (expected === observed) return rows;
    throw transcript.mismatch({
      check: 'conflicts',
      expected: `${expected} in the index`,
      observed,
    });
  }

  private async change(row: SharedRow, transcript: Transcript, changes: Changes): Promise<void> {
    const { choices, rows } = this.options;
    const key = choices.pick([`id = ${row.id} AND `, `code = ${row.code} AND `, '']);
    const where = `WHERE ${key}token = ${row.token}`;
    if (choices.oneIn(4)) {
      const set = `${choices.pick(['id', 'code'])} = ${choices.between(1, KEYS)}`;
      await transcript.execute(`UPDATE ${TABLE} SET ${set} ${where}`);
      changes.hasOnlyLocked = true;
      return;
    }
    rows.deleting(row.token);
    changes.deletes = row.token;
    if ((await transcript.execute(`DELETE FROM ${TABLE} ${where}`)).affectedRows > 0) return;
    rows.notDeleted(row.token);
    changes.deletes = undefined;
    changes.hasOnlyLocked = true;
  }

  private async insert(transcript: Transcript, changes: Changes): Promise<void> {
    const { choices, rows, server } = this.options;
    const token = rows.newToken();
    // TiDB omits the deferred check of a key that is already locked. INSERT IGNORE checks at once.
    const mayCorrupt = changes.hasOnlyLocked && this.defersChecks && !server.isOptimistic;
    const isAvoided = mayCorrupt && this.ctx.avoidedDefects?.includes('missed duplicate');
    const ignores = choices.oneIn(4) || isAvoided;
    const verb = ignores ? 'INSERT IGNORE' : 'INSERT';
    const values = [choices.between(1, KEYS), choices.between(1, KEYS), token].join(', ');
    changes.inserts = token;
    if ((await transcript.execute(`${verb} INTO ${TABLE} VALUES (${values})`)).affectedRows > 0)
      return;
    rows.notInserted(token);
    changes.inserts = undefined;
  }

  private committed({ inserts, deletes }: Changes, transcript: Transcript): void {
    const { rows } = this.options;
    if (inserts !== undefined) rows.inserted(inserts);
    if (deletes !== undefined) report(rows.deleted(deletes), transcript);
  }

  private undo({ inserts, deletes }: Changes): void {
    const { rows } = this.options;
    if (inserts !== undefined) rows.notInserted(inserts);
    if (deletes !== undefined) rows.notDeleted(deletes);
  }
}

function report(conflict: Conflict | undefined, transcript: Transcript): void {
  if (conflict !== undefined) throw transcript.mismatch({ check: 'conflicts', ...conflict });
}

/** Undefined for an error that a conflict or a fault explains. */
function mismatchOf(error: unknown, transcript: Transcript): MismatchFound | undefined {
  if (error instanceof MismatchFound) return error;
  if (!isErrorOf(error, ...SERVER_DEFECTS)) return undefined;
  const observed = `error ${failureText(error)}`;
  return transcript.mismatch({ check: 'conflicts', expected: 'no internal error', observed });
}
