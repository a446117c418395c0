import type { ScriptProgress } from '../../../checker/contract/script-counts.ts';
import { codeOf } from '../../../checker/errors/errors.ts';

/** A syntax error quotes the rest of its statement. */
const ERROR_CHARACTERS = 200;

/** What one pass through a script has done, and which of its statements did not run. */
export class ScriptTally {
  readonly counts = {
    whole: 0,
    inPart: 0,
    statements: 0,
    executions: 0,
    uncompared: 0,
    failing: 0,
    unsupported: 0,
  };
  /** The file and the line of the present statement. */
  file = '';
  line = 0;
  private readonly notRun: Record<string, Record<string, Record<number, 1>>> = {};
  /** The first message of each error code in each file, under which the others are listed too. */
  private readonly messages = new Map<string, string>();
  private missing: string | undefined = undefined;

  leaveOut(reason: string, losesData: boolean): void {
    this.counts.unsupported++;
    this.note(`left out, because ${reason}`, losesData);
  }

  /** @param isExpected whether the script says that the statement fails */
  fail(error: string, losesData: boolean, isExpected: boolean): void {
    this.counts.failing++;
    if (isExpected) return;
    const own = `failed with ${error.replaceAll(/\s+/g, ' ').slice(0, ERROR_CHARACTERS).trim()}`;
    const key = `${codeOf(error)} ${this.file}`;
    const message = this.messages.get(key) ?? own;
    this.messages.set(key, message);
    if (losesData) this.missing ??= `${this.file}:${this.line} ${own}`;
    this.note(message, false);
  }

  get progress(): ScriptProgress {
    const { counts, notRun, missing } = this;
    return { ...counts, notRun, ...(missing !== undefined && { missing }) };
  }

  private note(what: string, losesData: boolean): void {
    const { file, line, notRun } = this;
    if (losesData) this.missing ??= `${file}:${line} was ${what}`;
    const ofFile = Object.hasOwn(notRun, file) ? (notRun[file] ?? {}) : {};
    const lines = ofFile[what] ?? {};
    lines[line] = 1;
    ofFile[what] = lines;
    notRun[file] = ofFile;
  }
}
