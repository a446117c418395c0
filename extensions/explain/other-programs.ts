/** Crashes, panics and errors that a log shows of another program than the servers. */
import { ER } from '../../base/error-codes.ts';
import { type LoggedPanic, UNATTRIBUTED } from '../../checker/contract/execution.ts';
import type { ContractViolation } from '../../checker/contract/finding.ts';
import { judge } from '../../checker/contract/judge.ts';
import { RUNTIME_ERROR } from '../../checker/errors/errors.ts';
import { shortened } from '../../reports/terminal/terminal.ts';
import type { LogEntry } from '../../runner/logs/log-entry.ts';
import type { Incident } from './incident.ts';
import { parseLimitError } from './limit-error.ts';
import { candidatesOfStack, isNameOfServer, isServer, programOfStack, TIDB } from './programs.ts';

const CAUSE_CHARS = 400;

/** All that an entry has of stacks. In a crash report, any goroutine may show the program. */
export function stacksIn(entry: LogEntry, { stack, location = '' }: LoggedPanic): string {
  return entry.message === 'crash report' ? (entry.text('text') ?? '') : `${location} ${stack}`;
}

/**
 * The program that crashed or panicked, or the several that it may have been; empty if nothing
 * shows it. A stack outranks the other entries, because a file may hold the output of two programs.
 *
 * @param writer the program that wrote the earlier entries; empty if they do not show it
 */
export function programAt(stacks: string, writer: string, node: string): string {
  const known = programOfStack(stacks);
  // DM runs Dumpling and Lightning, whose goroutines then have no frame of DM.
  if (known !== undefined && (isServer(writer) || writer === '' || isServer(known))) return known;
  if (writer !== '') return writer;
  return candidatesOfStack(stacks) ?? (isNameOfServer(node) ? TIDB : '');
}

/** @param isCrash false if the program has recovered from the panic */
export function otherProgramIncident(
  program: string,
  entry: LogEntry,
  { value, message }: LoggedPanic,
  isCrash: boolean,
): Incident {
  const cause = (value || message).replace(/^\W*panic: /, '');
  const isCertain = program !== '' && !program.includes(' or ');
  const note = isCertain
    ? "this is not a TiDB server; its effect on TiDB, if any, is in TiDB's own log"
    : `cannot tell which program it was${program === '' ? '' : `: ${program}`}`;
  return {
    time: entry.time,
    node: entry.node,
    digest: '',
    ending: isCrash ? 'crashed' : 'panicked',
    title: `${isCertain ? program : 'a program'} ${eventOf(entry, cause, isCrash)}`,
    story: [
      ['cause', shortened(cause, CAUSE_CHARS)],
      ['note', note],
    ],
  };
}

function eventOf(entry: LogEntry, cause: string, isCrash: boolean): string {
  if (!isCrash) return 'recovered from a panic';
  if (/out of memory|cannot allocate/.test(cause)) return 'ran out of memory and crashed';
  return entry.isFatal ? 'exited with a FATAL entry' : 'crashed with a panic';
}

/** What drivers print before the message of error 1105. Some leave out the code. */
const GENERIC_ERROR =
  /(?:\berr(?:or|no)\W{0,3}|\bcode\W{1,3}|[([])1105\b(?: \(HY000\))?(?: at line \d+)?|SQL\w*Exception|ER_UNKNOWN_ERROR|Mysql2::Error/;
const RECEIVED = new RegExp(
  String.raw`(?:${GENERIC_ERROR.source})\W{1,4}((?:${RUNTIME_ERROR.source})[^"'\n]*)`,
  'i',
);

/** The Go runtime error that a client has received from TiDB, if a text quotes one. */
export function receivedRuntimeError(text: string): string | undefined {
  return RECEIVED.exec(text)?.[1]?.trim();
}

/** Whether a client's line quotes an error of TiDB that is an incident. */
export function hasErrorOfTidb(line: string): boolean {
  return (parseLimitError(line) ?? receivedRuntimeError(line)) !== undefined;
}

export function clientErrorIncident({ time, node }: LogEntry, error: string): Incident {
  return {
    time,
    node,
    digest: '',
    ending: 'panicked',
    title: 'a client received a runtime error from TiDB',
    story: [
      ['bug', shortened(error, CAUSE_CHARS)],
      ['try', 'explain the tidb.log of that time, which has the statement and the stack trace'],
    ],
  };
}

export function violationsOfClientError(error: string): ContractViolation[] {
  return judge({ ...UNATTRIBUTED, ending: 'interrupted', error: `${ER.UNKNOWN_ERROR} ${error}` });
}
