import { HistoryError } from './tape.ts';

/** The `:f` of a `cas` that failed because the register held another value. */
export const REFUSED_CAS = 'refused-cas';

/** `4  :invoke  :read  nil`, separated by tabs or spaces, alone or after the prefix of a logger. */
const OPERATION = /(?:^|\s)([^\s{]+)\s+:(invoke|ok|fail|info)\s+:(\S+)\s+(\S.*)$/;
const LOGGER = /\b(?:INFO|WARN|ERROR|DEBUG)\b.*\bjepsen\b/;
/** The format of the logs in Porcupine's test data, where a failed `cas` is a response. */
const PORCUPINE_PREFIX = /jepsen\.util\s+-\s*$/;
const TEST_START = /\bRunning test\b/;
const MAELSTROM_COUNTER = /maelstrom|\b(?:g|pn)-counter\b/;
/** Maelstrom logs this before its final reads. */
const RECOVERY = /Waiting for recovery/;
/** Operations and logger names appear within this many characters of a line. */
const PREFIX_CHARS = 300;

/** The kind of a line that is not an operation of a client. */
type OtherLine = 'message' | 'nemesis' | 'truncated';

/** Converts the lines of `jepsen.log`, `history.txt` or Jepsen's console output to EDN events. */
export class JepsenLog {
  /** Whether a line has shown that the input is a log. */
  isDetected = false;
  hasOperations = false;
  private hasPrefix = false;
  private hasTestStart = false;
  private isMaelstrom = false;
  private hasRecovered = false;

  read(line: string): { readonly event: string } | OtherLine {
    const start = line.slice(0, PREFIX_CHARS);
    const match = OPERATION.exec(start);
    const prefix = match === null ? '' : start.slice(0, match.index);
    const isLogged = prefix.includes('jepsen');
    // After a failure, older versions print a part of the history again, without a prefix.
    if (match === null || (!isLogged && (prefix !== '' || this.hasPrefix))) {
      this.readMessage(start);
      return 'message';
    }
    this.isDetected = true;
    this.hasPrefix ||= isLogged;
    const [, process = '', type, f, rest = ''] = match;
    if (/^:?nemesis$/.test(process)) return 'nemesis';
    this.hasOperations = true;
    const tail = line.slice(start.length - rest.length);
    const end = endOfValue(tail);
    if (end < 0) return 'truncated';
    const isMismatch =
      type === 'fail' &&
      f === 'cas' &&
      tail.startsWith('[') &&
      end === tail.length &&
      PORCUPINE_PREFIX.test(prefix);
    const kind = isMismatch ? `:type :ok :f :${REFUSED_CAS}` : `:type :${type} :f :${f}`;
    const value = tail.slice(0, end);
    return { event: `{:process ${process} ${kind} :final? ${this.finality()} :value ${value}}` };
  }

  private readMessage(line: string): void {
    this.isDetected ||= LOGGER.test(line);
    this.isMaelstrom ||= MAELSTROM_COUNTER.test(line);
    // The test map at the start of the log quotes the message too.
    this.hasRecovered ||= this.hasOperations && RECOVERY.test(line);
    if (!TEST_START.test(line)) return;
    if (this.hasOperations) {
      throw new HistoryError("a second test starts here: check each test's own history.edn");
    }
    this.hasTestStart = true;
  }

  /** A log omits `:final?`. Only Maelstrom's checkers use it, and they apply it after recovery. */
  private finality(): 'true' | 'false' | 'nil' {
    if (this.hasTestStart && !this.isMaelstrom) return 'false';
    return this.hasRecovered ? 'true' : 'nil';
  }
}

/** The end of the EDN value at the start of a text, where an error may follow; -1 if it is cut. */
function endOfValue(text: string): number {
  let depth = 0;
  let isInString = false;
  // A tag may be separated from its value: `#inst "2026-01-01"`.
  for (let at = /^#[\w./-]+ +(?=["[{(])/.exec(text)?.[0].length ?? 0; at < text.length; at++) {
    const character = text.charAt(at);
    if (character === '\\') at++;
    else if (character === '"') isInString = !isInString;
    else if (isInString) continue;
    else if ('[{('.includes(character)) depth++;
    else if (']})'.includes(character)) depth--;
    else if (depth <= 0 && (character === ' ' || character === '\t')) return at;
  }
  return depth > 0 || isInString ? -1 : text.length;
}
