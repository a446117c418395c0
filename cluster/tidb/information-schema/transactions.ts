/**
 * Tables for diagnosing lock contention: open transactions, lock waits and recent deadlocks.
 * Source: TiDB `session/txninfo`, `util/deadlockhistory`, `util/keydecoder`.
 */

import { VIRTUAL_EPOCH_US } from '../../shared/calendar.ts';
import type { Key, Stored } from '../../shared/key.ts';
import { virtualUs } from '../../shared/timestamp.ts';
import { encodeBytes, toHex } from '../executor/expression/bytes.ts';
import type { Value } from '../executor/expression/value.ts';
import { keyTexts } from '../executor/write/duplicate-entry.ts';
import type { TidbNode } from '../node.ts';
import type { SessionActivity } from '../session/session-activity.ts';
import { normalizedSql, sqlDigest } from '../sql/sql-digest.ts';
import { defined, type SchemaTable } from './definition.ts';

/** Open transactions of a node's sessions, including autocommit DML. */
export const TIDB_TRX: SchemaTable = {
  name: 'TIDB_TRX',
  columns: defined(`
    ID bigint(21) unsigned not null primary key, START_TIME timestamp(6),
    CURRENT_SQL_DIGEST varchar(64), CURRENT_SQL_DIGEST_TEXT text,
    STATE enum('Idle','Running','LockWaiting','Committing','RollingBack'),
    WAITING_START_TIME timestamp(6), MEM_BUFFER_KEYS bigint(64), MEM_BUFFER_BYTES bigint(64),
    SESSION_ID bigint(21) unsigned, USER varchar(16), DB varchar(64), ALL_SQL_DIGESTS text,
    RELATED_TABLE_IDS text, WAITING_TIME double
  `),
  since: { 'v6.5.0': ['RELATED_TABLE_IDS'], 'v8.5.0': ['WAITING_TIME'] },
  rows(node) {
    const { nowUs } = node.parts.process.world;
    const rows: Value[][] = [];
    for (const session of node.sessions.values()) {
      const { peer, database, connectionId } = session;
      const { current: txn, texts } = session.txn;
      if (txn === undefined) continue;
      const state = stateOf(session);
      const { buffer, lockingSinceUs: since, startTs } = txn;
      const digests = texts.map((sql) => sqlDigest(sql, node.parts.profile.name));
      rows.push([
        startTs,
        VIRTUAL_EPOCH_US + virtualUs(startTs),
        ...statementOf(node, state === 'Idle' ? undefined : session.running),
        state,
        since === undefined ? null : VIRTUAL_EPOCH_US + since,
        buffer.size,
        buffer.bytes,
        connectionId,
        peer.user,
        database,
        JSON.stringify(digests),
        tablesOf(txn.buffer.range('', '\uffff')),
        since === undefined ? null : (nowUs - since) / 1_000_000,
      ]);
    }
    return rows;
  },
};

/** A transaction counts as idle as soon as the first rows of its query can be read. */
function stateOf({ txn: { current }, running, isReading }: SessionActivity): string {
  if (current?.lockingSinceUs !== undefined) return 'LockWaiting';
  if (current?.isCommitting === true) return 'Committing';
  return running === undefined || isReading ? 'Idle' : 'Running';
}

function tablesOf(changes: readonly { readonly key: Key }[]): string {
  return [...new Set(changes.map(({ key }) => key.space.tableId))].join(',');
}

/** Requests that are waiting for a lock on any store. */
export const DATA_LOCK_WAITS: SchemaTable = {
  name: 'DATA_LOCK_WAITS',
  columns: defined(`
    KEY text not null, KEY_INFO text, TRX_ID bigint(21) unsigned not null,
    CURRENT_HOLDING_TRX_ID bigint(21) unsigned not null, SQL_DIGEST varchar(64),
    SQL_DIGEST_TEXT text
  `),
  rows(node) {
    const { lockWaits } = node.parts.shared;
    const alive = [...lockWaits.values()].filter(({ process }) => process.alive);
    const waiters = alive.flatMap((locks) => [...locks.all()]);
    return waiters.map(({ startTs, lock }) => [
      rawKey(lock.key),
      keyInfo(node, lock.key),
      startTs,
      lock.startTs,
      ...statementOf(node, node.runningIn(startTs)),
    ]);
  },
};

/** Recent deadlocks of a node's statements, with one row per wait in the cycle. */
export const DEADLOCKS: SchemaTable = {
  name: 'DEADLOCKS',
  columns: defined(`
    DEADLOCK_ID bigint(21) not null, OCCUR_TIME timestamp(6), RETRYABLE tinyint(1) not null,
    TRY_LOCK_TRX_ID bigint(21) unsigned not null, CURRENT_SQL_DIGEST varchar(64),
    CURRENT_SQL_DIGEST_TEXT text, KEY text, KEY_INFO text,
    TRX_HOLDING_LOCK bigint(21) unsigned not null
  `),
  rows(node) {
    return node.deadlocks.flatMap(({ id, atUs, waits }) =>
      waits.map(({ waiter, holder, key, sql }) => [
        id,
        VIRTUAL_EPOCH_US + atUs,
        0,
        waiter,
        ...statementOf(node, sql),
        rawKey(key),
        keyInfo(node, key),
        holder,
      ]),
    );
  },
};

/** The digest and normalized text of a statement. */
function statementOf({ parts }: TidbNode, sql: string | undefined): [Value, Value] {
  const { name } = parts.profile;
  return sql === undefined ? [null, null] : [sqlDigest(sql, name), normalizedSql(sql, name)];
}

/** KEY_INFO: the row or index entry that a key identifies, as JSON. */
function keyInfo({ parts }: TidbNode, key: Key): string {
  const { tableId, indexId } = key.space;
  const table = parts.shared.schema.allTables().find(({ id }) => id === tableId);
  if (table === undefined) return JSON.stringify({ table_id: tableId });
  const values = keyTexts(key);
  const database = parts.shared.schema.nameOf(table.database.toLowerCase());
  const place = { db_name: database, table_name: table.name, table_id: tableId };
  if (indexId > 0) {
    const { name } = table.indexes.find(({ id }) => id === indexId) ?? {};
    return JSON.stringify({ ...place, index_id: indexId, index_name: name, index_values: values });
  }
  const isNumber = values.length === 1 && key.space.keyKinds[0] === 'int';
  const value = isNumber ? values[0] : `{${values.join(', ')}}`;
  const handle = { handle_type: isNumber ? 'int' : 'common', handle_value: value };
  return JSON.stringify({ ...place, ...handle });
}

/** A key in TiKV's encoding, in hexadecimal. */
function rawKey({ space, values }: Key): string {
  const { tableId, indexId, keyKinds, display } = space;
  const table = `74${int64(tableId)}5F`;
  const isNumber = indexId === 0 && keyKinds.length === 1 && keyKinds[0] === 'int';
  if (isNumber) return `${table}72${int64(values[0] as number | bigint)}`;
  const head = indexId === 0 ? '72' : `69${int64(indexId)}`;
  return table + head + values.slice(0, display?.types.length).map(rawValue).join('');
}

/** TiDB's memcomparable encoding, except that dates and decimals are encoded as integers. */
function rawValue(value: Stored): string {
  if (value === null) return '00';
  if (typeof value !== 'string') return `03${int64(value)}`;
  const bytes = encodeBytes(value);
  let text = '01';
  for (let at = 0; at <= bytes.length; at += 8) {
    const group = bytes.slice(at, at + 8);
    text += toHex(group.padEnd(8, '\0') + String.fromCharCode(255 - 8 + group.length));
  }
  return text;
}

function int64(value: number | bigint): string {
  const shifted = BigInt.asUintN(64, BigInt(value) + (1n << 63n));
  return shifted.toString(16).toUpperCase().padStart(16, '0');
}
