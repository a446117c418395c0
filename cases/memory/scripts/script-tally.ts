import { type ScriptProgress, WHOLE_FILE } from '../../../checker/contract/script-counts.ts';
import { codeOf } from '../../../checker/errors/errors.ts';
import type { SkippedFile } from './source-file.ts';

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
  private untested: string | undefined = undefined;
  /** In the present file: the highest rank of a query that ran, and of one that did not. */
  private ranRank = 0;
  private missed: { readonly rank: number; readonly what: string } | undefined = undefined;

  skip({ name, reason, mayHoldData }: SkippedFile): void {
    this.file = name;
    this.line = WHOLE_FILE;
    this.note(`left out, because ${reason}`, false);
    if (mayHoldData)
      this.untested ??= `${name} may hold rows or a schema, but was left out, because ${reason}: convert it, or move it out of the folder`;
  }

  succeed(queryRank: number): void {
    this.ranRank = Math.max(this.ranRank, queryRank);
  }

  leaveOut(reason: string, losesData: boolean, queryRank = 0): void {
    this.counts.unsupported++;
    this.miss(queryRank, `was left out, because ${reason}`);
    this.note(`left out, because ${reason}`, losesData);
  }

  /** @param isExpected whether the script says that the statement fails */
  fail(error: string, losesData: boolean, isExpected: boolean, queryRank: number): void {
    this.counts.failing++;
    if (isExpected) return;
    this.miss(queryRank, `failed with error ${codeOf(error)}`);
    const own = `failed with ${error.replaceAll(/\s+/g, ' ').slice(0, ERROR_CHARACTERS).trim()}`;
    const key = `${codeOf(error)} ${this.file}`;
    const message = this.messages.get(key) ?? own;
    this.messages.set(key, message);
    if (losesData) this.missing ??= `${this.file}:${this.line} ${own}`;
    this.note(message, false);
  }

  endFile(): void {
    const { file, missed, ranRank } = this;
    this.counts.whole++;
    if (missed !== undefined && missed.rank > ranRank)
      this.untested ??= `no query of ${file} ran: ${missed.what}`;
    this.ranRank = 0;
    this.missed = undefined;
  }

  get progress(): ScriptProgress {
    const { counts, notRun, missing, untested } = this;
    return { ...counts, notRun, ...(missing && { missing }), ...(untested && { untested }) };
  }

  private miss(rank: number, what: string): void {
    if (rank > (this.missed?.rank ?? 0)) this.missed = { rank, what: `line ${this.line} ${what}` };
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
