import type { Mismatch } from '../../checker/generated-sql/records.ts';
import { classifyFailure } from '../../cluster/shared/errors.ts';
import type { Session } from '../../cluster/shared/session.ts';
import type { Choices } from '../shared/choices.ts';
import type { Client } from '../shared/client/client.ts';
import { type ArrivalSchedule, PacedClient } from '../shared/client/pacing.ts';
import { COMMITTED, giveUp, ignoreFailure, type TransactionEnd } from '../shared/responses.ts';
import { OperationGenerator } from './generate/operations.ts';
import { OPENING_TURNS, PathGenerator } from './generate/paths/operations.ts';
import { PATH_TABLE } from './generate/paths/table.ts';
import { Judge } from './judge.ts';
import { type ServerTraits, sessionSettings } from './server.ts';
import type { SqlOperation, Step } from './step.ts';
import { MismatchFound, Transcript } from './transcript.ts';

/** Operations on one set of tables. This bounds the script that has to be reduced. */
const ROUND_LENGTH = 80;
/** On a real TiDB under faults, new tables take minutes. */
const LONG_ROUND_LENGTH = 240;

/** A mismatch, and the steps that led to it. */
export interface FailedScript {
  readonly mismatch: Mismatch;
  readonly steps: readonly Step[];
}

export interface SqlClientOptions {
  /** Distinguishes its tables from those of other clients. */
  readonly number: number;
  readonly server: ServerTraits;
  readonly choices: Choices;
  readonly maxTxnLength: number;
  readonly schedule: ArrivalSchedule | undefined;
  found(failure: FailedScript): void;
}

interface Round {
  readonly prefix: string;
  readonly generator: OperationGenerator;
  readonly judge: Judge;
  /** Index of the server on which it began. */
  readonly server: number;
  /** The steps that have changed its tables, or may have. */
  readonly changes: Step[];
  /** The tables that the next operation reads, because the last one wrote to them. */
  unread: readonly string[];
  operations: number;
}

/**
 * A client with tables of its own, so that the model knows their contents at all times. It works in
 * rounds, each on new tables. A round also ends if a commit stays in doubt.
 */
export class SqlClient extends PacedClient {
  /** Whether it has met the known defect of `overcount.ts`. */
  hasOvercount = false;
  private round: Round | undefined = undefined;
  private rounds = 0;
  /** Tables that may exist. */
  private tables: string[] = [];
  /** The session whose variables are set. */
  private prepared: Session | undefined = undefined;
  private workSoFar: () => number = () => 0;

  constructor(
    client: Client,
    private readonly options: SqlClientOptions,
  ) {
    super(`client-${options.number}`, client, options.schedule);
  }

  /**
   * The model bounds the work of the written join order. TiDB may begin with the Cartesian product
   * of the largest tables instead, which takes minutes at a small `--scale`.
   */
  get workUs(): number {
    return this.workSoFar();
  }

  /** Makes the next operation a read of all tables. */
  readAllNext(): void {
    if (this.round) this.round.unread = [...this.round.judge.committed.keys()];
  }

  /** Creates the tables, and takes the opening turns of the access paths, each with its read. */
  async setUp(boundUs: number): Promise<void> {
    let left = this.options.server.hasAllPaths ? 2 * (1 + OPENING_TURNS) : 1;
    while (left-- > 0 && (await this.attempt(this.ctx.nowUs() + boundUs))) {
      if (this.ctx.stopping()) return;
    }
  }

  /** Runs a probe, unless the tables must first be created, or read after an unknown outcome. */
  probe(untilUs: number): Promise<boolean> {
    return this.perform(untilUs, (round) =>
      round.operations === 0 || round.judge.inDoubt !== undefined
        ? nextOperation(round)
        : round.generator.probe(round.judge.committed),
    );
  }

  attempt(untilUs: number): Promise<boolean> {
    return this.perform(untilUs, nextOperation);
  }

  private async perform(untilUs: number, choose: (round: Round) => SqlOperation): Promise<boolean> {
    const session = await this.client.open(untilUs);
    if (session === undefined) return false;
    const cpuUs = (): number => session.observed?.cpuUs?.() ?? 0;
    const earlierUs = cpuUs();
    this.workSoFar = () => Math.max(0, cpuUs() - earlierUs);
    const round = this.currentRound();
    const operation = choose(round);
    const transcript = new Transcript(session, round.prefix);
    let mismatch: Mismatch | undefined;
    const begun = this.begun(operation.f, () => transcript.record(mismatch));
    const { commits } = round.judge;
    const done: Step[] = [];
    let end = COMMITTED;
    try {
      await this.prepare(transcript, operation.f === 'create' ? round : undefined);
      for (const step of operation.steps) {
        done.push(step);
        await round.judge.run(step, transcript);
      }
      this.succeeded(round, operation);
    } catch (error) {
      if (error instanceof MismatchFound) {
        mismatch = error.mismatch;
        this.options.found({ mismatch, steps: [...round.changes, ...done] });
        this.round = undefined;
        end = { ...COMMITTED, sessionUsable: false };
      } else if (done.at(-1)?.kind === 'set' && round.judge.commits > commits) {
        // It has committed, and only failed to restore its settings.
        ignoreFailure(error);
        this.succeeded(round, operation);
        end = { ...COMMITTED, sessionUsable: false };
      } else end = await this.failed(round, operation, session, error);
    }
    this.hasOvercount ||= transcript.counts.overcounted !== undefined;
    // An operation that rolls back, or whose COMMIT fails as the model predicts, also succeeds.
    if (end.outcome === 'ok' && round.judge.commits === commits) this.client.takeTransaction();
    return this.complete(begun, end);
  }

  private currentRound(): Round {
    const { number, server, choices, maxTxnLength } = this.options;
    const { round } = this;
    // Unlike TiDB's nodes, a MySQL replica may lag behind the server that was written to.
    const mayLag = server.dialect === 'mysql' && round?.server !== this.client.server;
    const length = server.hasAllPaths ? LONG_ROUND_LENGTH : ROUND_LENGTH;
    const isOver = round?.unread.length === 0 && round.operations >= length;
    if (round !== undefined && !mayLag && !isOver) return round;
    const layout = number + this.rounds;
    const paths = server.hasAllPaths ? new PathGenerator(choices, server, layout) : undefined;
    this.round = {
      prefix: `g${number}r${this.rounds++}_`,
      generator: new OperationGenerator(choices, server, maxTxnLength, paths),
      judge: new Judge(server),
      server: this.client.server,
      changes: [],
      unread: [],
      operations: 0,
    };
    return this.round;
  }

  /** Sets the session's variables, and before a new round drops the tables of earlier ones. */
  private async prepare(transcript: Transcript, newRound: Round | undefined): Promise<void> {
    if (this.prepared !== transcript.session) {
      for (const sql of sessionSettings(this.options.server.dialect))
        await transcript.executeAside(sql);
      this.prepared = transcript.session;
    }
    if (newRound === undefined) return;
    const { tables, paths } = newRound.generator;
    const own = tables.concat(paths?.table ?? []).map(({ name }) => transcript.named(name));
    // An earlier run may have left tables with the new names.
    await transcript.executeAside(`DROP TABLE IF EXISTS ${[...this.tables, ...own].join(', ')}`);
    this.tables = own;
  }

  private succeeded(round: Round, { steps }: SqlOperation): void {
    const { unread } = round;
    round.unread = tablesWrittenBy(steps);
    if (round.unread.length > 0) round.changes.push(...steps);
    if (round.judge.inDoubt !== undefined) this.abandonTables(round, unread);
  }

  /**
   * The table of the access paths and the others are independent. So when the state of either is
   * no longer known, the round goes on with the rest.
   */
  private abandonTables(round: Round, unknown: readonly string[]): void {
    const isKnown = (name: string): boolean =>
      name === PATH_TABLE ? !unknown.includes(name) : unknown.join() === PATH_TABLE;
    const kept = [...round.judge.committed].filter(([name]) => isKnown(name));
    round.judge.committed = new Map(kept);
    round.judge.inDoubt = undefined;
    round.unread = [];
    if (kept.length === 0) this.round = undefined;
  }

  private async failed(
    round: Round,
    { f, steps }: SqlOperation,
    session: Session,
    error: unknown,
  ): Promise<TransactionEnd> {
    const { judge } = round;
    const outcome = classifyFailure(error, f !== 'read' && judge.inDoubt !== undefined);
    judge.endTransaction();
    if (f !== 'read') round.unread = tablesWrittenBy(steps);
    if (outcome === 'info') round.changes.push(...steps);
    else if (f !== 'read') judge.inDoubt = undefined;
    // DDL may go on in the background after any error.
    if (f === 'create') this.round = undefined;
    else if (f === 'alter') this.abandonTables(round, round.unread);
    // The session may be left with the settings of a variant.
    return { ...(await giveUp(session, error, outcome)), sessionUsable: false };
  }
}

function nextOperation(round: Round): SqlOperation {
  const { generator, judge, unread } = round;
  if (round.operations++ === 0) return generator.first();
  if (unread.length === 0) return generator.next(judge.committed);
  const read: Step = { kind: 'read', tables: unread, turn: round.operations };
  if (judge.inDoubt === undefined) return { f: 'read', steps: [read] };
  // One snapshot, because the commit may take effect between two statements.
  return { f: 'read', steps: [{ kind: 'begin' }, read, { kind: 'rollback' }] };
}

function tablesWrittenBy(steps: readonly Step[]): string[] {
  const tablesOf = (step: Step): string[] => {
    if (step.kind === 'split') return [step.table];
    return step.kind === 'write' ? [step.write.table.name] : [];
  };
  return [...new Set(steps.flatMap(tablesOf))];
}
