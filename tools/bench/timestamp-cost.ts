import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { performPosting } from '../../cases/ledger/ledger-posting.ts';
import { createLedger, insertAccounts } from '../../cases/ledger/ledger-sql.ts';
import { PlainTransaction } from '../../cases/shared/statements/plain-transaction.ts';
import { RecordedSession, unjudgedSource } from '../../cases/shared/statements/recorded-session.ts';
import { TimestampQueries } from '../../extensions/servers/observe/timestamps/timestamp-queries.ts';
import { TransactionJournal } from '../../extensions/servers/observe/timestamps/transaction-journal.ts';
import { openWorld } from '../../extensions/servers/open-world.ts';
import { realTarget } from '../../extensions/servers/real-target.ts';
import { throughput } from '../../extensions/servers/start/measure-capacity.ts';
import type { Figures } from './figures.ts';
import { inOwnProcess } from './own-process.ts';
import { writeHistory } from './timestamp-history.ts';

const TRANSACTIONS = 1_000_000;
const ACCOUNTS = 1000;
const SESSIONS = 8;
const TURNS = 10;

/** A valid history and one with a stale read; in turn with Chronos, if `CHRONOS_JAR` names it. */
export async function checkingCost(): Promise<Figures> {
  const { CHRONOS_JAR } = process.env;
  const folder = mkdtempSync(join(tmpdir(), 'wavetank-bench-'));
  const path = join(folder, 'history.json');
  const figures: Record<string, number> = {};
  try {
    for (const verdict of ['valid', 'invalid']) {
      writeHistory(path, TRANSACTIONS, verdict === 'valid' ? undefined : TRANSACTIONS / 2);
      const fromMs = performance.now();
      const [isValid, peakMib] = JSON.parse(await inOwnProcess('--history', path)) as [
        boolean,
        number,
      ];
      figures[`${verdict}: seconds`] = (performance.now() - fromMs) / 1000;
      figures[`${verdict}: peak memory, MiB`] = peakMib;
      if (isValid !== (verdict === 'valid')) throw new Error(`the history should be ${verdict}`);
      if (CHRONOS_JAR === undefined) continue;
      const chronos = await execa('java', ['-Xmx4g', '-jar', CHRONOS_JAR, '--history_path', path]);
      figures[`${verdict}: seconds of Chronos`] = chronos.durationMs / 1000;
      if (/^Satisfy SI/m.test(chronos.stdout) !== isValid)
        throw new Error(`Chronos disagrees: ${chronos.stdout}`);
    }
    return figures;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

/** Unpaced transfers on a local cluster, with and without their timestamps in turn. */
export async function recordingCost(): Promise<Figures> {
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
