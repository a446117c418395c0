/**
 * The server limit probe takes a TiDB node to `tidb_server_memory_limit`, which the ledger's own
 * statements seldom reach. In each round it fills the node's heap with memory that no kill can free,
 * and runs three large queries at once. The node must then collect garbage, raise its alarm, and
 * kill the largest session. `checker/quota/` checks all that from the node's side.
 */

import { SECOND_US } from '../../base/time-units.ts';
import { LEDGER_F, type ProbeValue } from '../../checker/ledger/ledger-ops.ts';
import type { ServerAccess } from '../memory/server-access.ts';
import { CaseClient } from '../shared/client/case-client.ts';
import type { Client } from '../shared/client/client.ts';
import type { Deadline } from '../shared/client/deadline.ts';
import { queryUnderPressure } from '../shared/pressure/case-query.ts';
import type { CaseSession } from '../shared/pressure/connection.ts';
import { ASSUMED_NEED_BYTES, NO_QUOTA, setQuota } from '../shared/pressure/session-quota.ts';
import { failureText, ignoreFailure } from '../shared/responses.ts';
import { firstRows, READ_QUERIES, type ReadKind, responsesOf } from './memory-mix.ts';

/** They need different amounts of memory, so that one of them is the largest. */
const KINDS: readonly ReadKind[] = ['join', 'aggregate', 'distinct'];

/** The limit keeps the cost of a round constant as the table grows. */
const ROWS = firstRows(8192);

/** Pauses double up to the longest, because the other clients suffer from each round, too. */
const PAUSE_US = { first: 2 * SECOND_US, longest: 300 * SECOND_US };

/**
 * How often a session repeats its query unless it is killed. A real node looks at its heap only
 * every 100 ms, which is longer than a query takes.
 */
const REPETITIONS = { virtual: 2, real: 100 };

/** The heap stays full for one more of those looks. */
const HOLD_US = SECOND_US / 5;

export class ServerLimitProbe extends CaseClient {
  private needBytes: number | undefined = undefined;
  private hasCompletedRound = false;

  constructor(
    client: Client,
    private readonly server: ServerAccess,
  ) {
    super('server-limit-probe', client);
  }

  /** One round; false if a fault has prevented it. */
  async attempt(): Promise<boolean> {
    const { source } = this.ctx;
    const sessions: CaseSession[] = [];
    try {
      for (const _ of KINDS) {
        // On real servers only the last node can be filled.
        const session = await source.connect(source.nodeCount - 1);
        sessions.push(session);
        await setQuota(session, NO_QUOTA);
      }
      await this.round(sessions);
      this.hasCompletedRound = true;
      return true;
    } catch (thrown) {
      ignoreFailure(thrown);
      return false;
    } finally {
      for (const session of sessions) session.close();
    }
  }

  /** Waits for the last round. If the faults or a short run have left it none, it gets one now. */
  async finish(): Promise<void> {
    await this.settled();
    if (!this.hasCompletedRound && !this.ctx.stopping()) await this.attempt();
  }

  protected async loop(deadline: Deadline): Promise<void> {
    let pauseUs = PAUSE_US.first;
    let isComplete = false;
    while (await this.pause(isComplete ? pauseUs : PAUSE_US.first, deadline)) {
      if (isComplete) pauseUs = Math.min(2 * pauseUs, PAUSE_US.longest);
      isComplete = await this.attempt();
    }
  }

  private async round(sessions: readonly CaseSession[]): Promise<void> {
    this.needBytes ??= await this.measure(sessions[0] as CaseSession);
    const release = await this.server.tightenMemoryLimit?.(this.needBytes);
    try {
      await Promise.all(KINDS.map((kind, i) => this.repeat(sessions[i] as CaseSession, kind)));
      await this.ctx.sleepUs(HOLD_US);
    } finally {
      await release?.();
    }
  }

  /** The memory of the largest query. */
  private async measure(session: CaseSession): Promise<number> {
    const possible = responsesOf('aggregate');
    const { memoryBytes } = await queryUnderPressure(session, READ_QUERIES.aggregate(ROWS), {
      possible,
    });
    return memoryBytes || ASSUMED_NEED_BYTES;
  }

  /** Records the error that ends the repetitions, if one does. */
  private async repeat(session: CaseSession, kind: ReadKind): Promise<void> {
    const { ctx } = this;
    for (
      let left = REPETITIONS[ctx.isVirtual ? 'virtual' : 'real'];
      left > 0 && !ctx.stopping();
      left--
    ) {
      const invokedAtUs = ctx.nowUs();
      try {
        await session.execute(READ_QUERIES[kind](ROWS), undefined, responsesOf(kind));
      } catch (thrown) {
        const value: ProbeValue = { kind, quota: null };
        this.record({
          f: LEDGER_F.probe,
          outcome: 'fail',
          value,
          invokedAtUs,
          error: failureText(thrown),
        });
        return;
      }
    }
  }
}
