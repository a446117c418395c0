import { alarmOfMessage, MAY_BE_ALARM } from '../../../../checker/contract/alarms.ts';
import type { LoggedAlarm } from '../../../../checker/contract/execution.ts';
import { clipped, isCrashLine } from './crash-line.ts';
import { entryOf } from './logged-fields.ts';

/** A FATAL entry is a crash, also if it names an assertion. */
export function alarmInLine(node: string, line: string): LoggedAlarm | undefined {
  const entry = MAY_BE_ALARM.test(line) && !isCrashLine(line) ? entryOf(line) : undefined;
  const name = entry && alarmOfMessage(entry.message);
  return name === undefined
    ? undefined
    : { name, description: `${node} reported inconsistent data: ${clipped(line)}` };
}
