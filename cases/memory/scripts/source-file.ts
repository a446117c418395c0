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

export interface SplitFile extends SourceFile {
  readonly pieces: readonly ScriptPiece[];
}

/** A file of a named folder that does not run. */
export interface SkippedFile {
  readonly name: string;
  /** It completes "left out, because". */
  readonly reason: string;
  /** Whether the scripts may lack tables or rows without it. */
  readonly mayHoldData: boolean;
}

export function isMysqltest(name: string): boolean {
  return /\.test$/i.test(withoutGzip(name));
}

export function withoutGzip(name: string): string {
  return name.replace(/\.gz$/i, '');
}

/** In the name of a file, Dumpling writes a dot in the name of a table or database as `%2E`. */
export function decodedName(part: string): string {
  return part.replaceAll(/%([\dA-F]{2})/g, (_, hex: string) =>
    String.fromCharCode(Number.parseInt(hex, 16)),
  );
}
