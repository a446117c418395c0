import { alarmOfError, INDEX_ALARM, tableOfLookupError } from './alarms.ts';
import { type ExecutionRecord, UNATTRIBUTED } from './execution.ts';

type TimedAlarm = readonly [record: ExecutionRecord, atUs: number];

/** A run with more reports than this keeps them as an inconsistency. */
const KEPT = 10_000;

/** Keeps the reports that an index and its table differ, until the final audit can decide them. */
export class IndexAlarms {
  private readonly all: TimedAlarm[] = [];

  add(record: ExecutionRecord, atUs: number): void {
    const name = record.alarm?.name ?? alarmOfError(record.error ?? '');
    if (name !== INDEX_ALARM || record.isDataConsistent || this.all.length === KEPT) return;
    // The other evidence of a statement under pressure must not be judged twice.
    const { sql, error = '', ending } = record;
    this.all.push([ending === 'interrupted' ? record : { ...UNATTRIBUTED, sql, error }, atUs]);
  }

  /**
   * Hands over the reports if every one is error 8133 on one of these tables; otherwise none. Each
   * error of a client is joined with a log entry of its table, which has the reader's stack.
   */
  takeRefuted(consistentTables: readonly string[]): TimedAlarm[] {
    const isRefuted = ([record]: TimedAlarm): boolean =>
      consistentTables.includes(tableOf(record) ?? '');
    if (this.all.length === KEPT || !this.all.every(isRefuted)) return [];
    const all = this.all.splice(0);
    const logged = all.filter(([{ alarm }]) => alarm !== undefined);
    const joined = all
      .filter(([{ alarm }]) => alarm === undefined)
      .map(([record, atUs]): TimedAlarm => {
        const at = logged.findIndex(([entry]) => tableOf(entry) === tableOf(record));
        const alarm = at < 0 ? undefined : logged.splice(at, 1)[0]?.[0].alarm;
        return [{ ...record, ...(alarm && { alarm }) }, atUs];
      });
    return [...joined, ...logged].map(([one, atUs]) => [{ ...one, isDataConsistent: true }, atUs]);
  }
}

function tableOf({ alarm, error = '' }: ExecutionRecord): string | undefined {
  return alarm ? alarm.lookup?.table : tableOfLookupError(error);
}
