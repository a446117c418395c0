/** A file of `--scripts` as it was read. It may have secrets, so it is never saved. */
export interface SourceFile {
  /** Its path, with `/`. */
  readonly name: string;
  readonly database: string;
  /** Its lines end with a line feed alone. */
  readonly text: string;
  /** Whether bytes that are not valid UTF-8 have become replacement characters. */
  readonly isDamaged?: boolean;
  /** The folder in which it was found; absent if the user has named the file itself. */
  readonly foundIn?: string | undefined;
}

/** A statement or a command of such a file. */
export interface ScriptPiece {
  readonly line: number;
  readonly sql: string;
  /** Why it is left out; undefined if it is sent. */
  readonly reason?: string | undefined;
  /** Whether the file says that it fails. */
  readonly mayFail?: true;
}
