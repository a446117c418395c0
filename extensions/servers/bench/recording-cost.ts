import { performPosting } from '../../../cases/ledger/ledger-posting.ts';
import { createLedger, insertAccounts } from '../../../cases/ledger/ledger-sql.ts';
import { PlainTransaction } from '../../../cases/shared/statements/plain-transaction.ts';
import {
  RecordedSession,
  unjudgedSource,
} from '../../../cases/shared/statements/recorded-session.ts';
import type { Figures } from '../../../tools/bench/figures.ts';
import { TimestampQueries } from '../observe/timestamps/timestamp-queries.ts';
import { TransactionJournal } from '../observe/timestamps/transaction-journal.ts';
import { openWorld } from '../open-world.ts';
import { realTarget } from '../real-target.ts';
import { throughput } from '../start/measure-capacity.ts';

const ACCOUNTS = 1000;
const SESSIONS = 8;
const TURNS = 10;

/** Unpaced transfers on a local cluster, with and without their timestamps in turn. */
export async function measure(): Promise<Figures> {
  const target = realTarget({ target: 'local', case: 'ledger' });
  const world = await openWorld({ target, passwordFile: undefined, say: console.error });
  try {
    const plain = await Promise.all(
      Array.from({ length: SESSIONS }, (_, i) => unjudgedSource(world.source, world).connect(i)),
    );
    const journal = new TransactionJournal(() => world.nowUs());
    journal.isOn = true;
    const recording = plain.map((connection) => {
      const session = new RecordedSession(connection, world);
      session.listeners.push(journal, new TimestampQueries(session));
      return session;
    });
    let group = 0n;
    await plain[0]?.execute(createLedger('nonclustered'));
    await plain[0]?.execute(insertAccounts(0, ACCOUNTS, () => group++));
    const transfer = async (session: RecordedSession): Promise<boolean> => {
      const a = (2 * Number(group)) % ACCOUNTS;
      const posting = { group: String(group++), a, b: a + 1, amount: 1, cidA: null, cidB: null };
      return (await performPosting(new PlainTransaction(session), posting)).outcome === 'ok';
    };
    let [without, recorded] = [0, 0];
    await throughput(plain, transfer);
    // The table grows, so each side goes first in half of the turns.
    for (let turn = 0; turn < TURNS; turn++) {
      if (turn % 2 === 0) without += await throughput(plain, transfer);
      recorded += await throughput(recording, transfer);
      if (turn % 2 === 1) without += await throughput(plain, transfer);
    }
    return { 'transfers per second': without / TURNS, 'with timestamps': recorded / TURNS };
  } finally {
    await world.stop();
  }
}
