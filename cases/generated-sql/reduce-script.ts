/**
 * Reduces a failure to a short SQL script. It repeats candidates on new tables of the same server,
 * after the faults are healed, and keeps each one that ends in the same kind of mismatch.
 */
import type { Mismatch, ScriptValue } from '../../checker/generated-sql/records.ts';
import type { Client } from '../shared/client/client.ts';
import { fewestParts } from '../shared/fewest-parts.ts';
import { failureText } from '../shared/responses.ts';
import { Judge } from './judge.ts';
import type { ModelSelect } from './model/select.ts';
import { NAME_PREFIX } from './model/tables.ts';
import type { Write } from './model/write.ts';
import { type ServerTraits, sessionSettings } from './server.ts';
import type { FailedScript } from './sql-client.ts';
import type { Step } from './step.ts';
import { MismatchFound, Transcript } from './transcript.ts';

const MAX_REPLAYS = 250;
/** Replays of a large table are slow, so the statements of all replays are limited, too. */
const MAX_CHARACTERS = 2_000_000;

const DID_NOT_RECUR =
  '-- The mismatch did not recur with these statements alone: it may need a fault or another client.';

interface Replay extends FailedScript {
  readonly statements: readonly string[];
}

export class ScriptReducer {
  private best: Replay | undefined = undefined;
  /** The statements of the first repetition. */
  private whole: readonly string[] | undefined = undefined;
  private replays = 0;
  private characters = 0;

  constructor(
    private readonly client: Client,
    private readonly server: ServerTraits,
    private readonly failure: FailedScript,
    private readonly untilUs: number,
  ) {}

  /** The shortest script so far. */
  get script(): ScriptValue {
    const { best, whole, replays } = this;
    const { mismatch } = this.failure;
    const { check } = mismatch;
    if (best) return { check, replays, lines: scriptLines(best.statements, best.mismatch) };
    const unreduced = whole && [DID_NOT_RECUR, ...scriptLines(whole, mismatch)];
    return { check, replays, ...(unreduced && { unreduced }) };
  }

  async reduce(): Promise<void> {
    if (!(await this.fails(this.failure.steps))) return;
    // The tables that the statement does not name are rarely needed, and may be large.
    const { sql } = this.failure.mismatch;
    const isNeeded = (step: Step): boolean =>
      step.kind !== 'write' || sql.includes(step.write.table.name.slice(NAME_PREFIX.length - 1));
    await this.fails(this.steps.filter(isNeeded));
    for (let before: Replay | undefined; before !== this.best; ) {
      before = this.best;
      await this.fewest(this.steps, (steps) => steps);
      for (let at = this.steps.length - 1; at >= 0; at--) await this.simplify(at);
    }
  }

  private get steps(): readonly Step[] {
    return this.best?.steps ?? [];
  }

  private async simplify(at: number): Promise<void> {
    const step = this.steps[at];
    const { steps } = this;
    const replaced = (next: Step): Step[] => steps.map((old, n) => (n === at ? next : old));
    const rewritten = (write: Write): Step[] => replaced({ ...step, kind: 'write', write });
    if (step?.kind === 'read') {
      await this.fewest(step.tables, (tables) => replaced({ ...step, tables }));
    } else if (step?.kind === 'query') {
      const simpler = [
        ...step.variants.map((one) => ({ variants: step.variants.filter((each) => each !== one) })),
        ...simplerSelects(step.select).map((select) => ({ select })),
      ];
      for (const change of simpler) {
        if (await this.fails(replaced({ ...step, ...change }))) return this.simplify(at);
      }
    } else if (step?.kind === 'write' && step.write.kind === 'insert') {
      const { write } = step;
      const withRows = (rows: typeof write.rows) =>
        rows.length > 0 ? rewritten({ ...write, rows }) : [];
      await this.fewest(write.rows, withRows);
    } else if (step?.kind === 'write' && step.write.kind === 'create') {
      const { table } = step.write;
      // The model relies on the keys that make `id` unique.
      const kept = table.indexes.filter(({ columns }) => columns.includes(0));
      const optional = table.indexes.filter((index) => !kept.includes(index));
      await this.fewest(optional, (some) =>
        rewritten({ kind: 'create', table: { ...table, indexes: [...kept, ...some] } }),
      );
    }
  }

  private async fewest<T>(
    parts: readonly T[],
    stepsWith: (parts: readonly T[]) => readonly Step[],
  ): Promise<void> {
    await fewestParts(parts, async (selections) => {
      for (const selection of selections) {
        if (this.isExhausted) return undefined;
        if (await this.fails(stepsWith(selection))) return selection;
      }
      return undefined;
    });
  }

  private get isExhausted(): boolean {
    const { ctx } = this.client;
    const isLate = ctx.nowUs() >= this.untilUs || ctx.stopping();
    return isLate || this.replays >= MAX_REPLAYS || this.characters >= MAX_CHARACTERS;
  }

  /** Repeats the steps; if they fail like the original, they become the best script. */
  private async fails(steps: readonly Step[]): Promise<boolean> {
    if (this.isExhausted || tablesOf(steps).length === 0) return false;
    const session = await this.client.open(this.untilUs);
    if (session === undefined) return false;
    this.replays++;
    const transcript = new Transcript(session, 'reduced_');
    const judge = new Judge(this.server);
    try {
      for (const sql of sessionSettings(this.server.dialect)) await transcript.execute(sql);
      await transcript.execute(`DROP TABLE IF EXISTS ${tablesOf(steps).join(', ')}`);
      for (const step of steps) await judge.run(step, transcript);
      return false;
    } catch (error) {
      const mismatch = error instanceof MismatchFound ? error.mismatch : void failureText(error);
      if (mismatch === undefined || !isAlike(mismatch, this.failure.mismatch)) return false;
      this.best = { steps, mismatch, statements: transcript.statements };
      return true;
    } finally {
      this.whole ??= transcript.statements;
      this.characters += transcript.statements.join().length;
      // A new session has no open transaction, and none of a variant's settings.
      this.client.close();
    }
  }
}

function isAlike(a: Mismatch, b: Mismatch): boolean {
  return a.check === b.check && a.code === b.code;
}

function tablesOf(steps: readonly Step[]): string[] {
  return steps.flatMap((step) =>
    step.kind === 'write' && step.write.kind === 'create' ? step.write.table.name : [],
  );
}

/** The query without one of its clauses or items, or with a part of its condition. */
function simplerSelects(select: ModelSelect): ModelSelect[] {
  const { items, where, having, combined, orderBy, limit, distinct, forUpdate } = select;
  const canDropItems = items.length > 1 && !combined && !orderBy;
  const changes: (Partial<ModelSelect> | false | undefined)[] = [
    combined && { combined: undefined },
    orderBy && { orderBy: undefined, limit: undefined },
    limit && { limit: undefined },
    having && { having: undefined },
    distinct && { distinct: false },
    forUpdate && { forUpdate: false },
    where && { where: undefined },
    ...(where?.parts ?? []).map((part) => ({ where: part })),
    ...items.map((_, at) => canDropItems && { items: items.filter((_item, n) => n !== at) }),
  ];
  return changes.flatMap((change) => (change ? { ...select, ...change } : []));
}

export function scriptLines(statements: readonly string[], mismatch: Mismatch): string[] {
  const { expected, observed, rows } = mismatch;
  const differing = (rows?.rows ?? []).flatMap((row) => [
    ...(row.expected ? [`expected row: ${row.expected.join(' | ')}`] : []),
    ...(row.observed ? [`observed row: ${row.observed.join(' | ')}`] : []),
  ]);
  const comments = [`expected: ${expected}`, `observed: ${observed}`, ...differing];
  return [
    ...statements.map((sql) => `${sql};`),
    // A server's text must not end the comment.
    ...comments.map((text) => `-- ${text.replace(/[\r\n]/g, ' ')}`),
  ];
}
