import { lexemesOf } from '../../base/sql-text/lexer.ts';
import { UsageError } from '../../base/usage-error.ts';
import { isWellEncoded } from '../../runner/settings/decode-text.ts';
import { decodeAtMost, inflated, readBytes } from '../../runner/settings/read-text.ts';
import { RefusedSql } from './guard/tokens.ts';
import { QueryFile } from './query-file.ts';

/** The guards hold a token for each value of an INSERT. */
const MAX_FILE_BYTES = 2 ** 20;

const PLAIN_COMMENT = /^(?:--|#|\/\*(?![+!]|T!))/i;
const NOT_UTF8 =
  'this line is not valid UTF-8: convert the file from its encoding, as with ' +
  'iconv -f GBK -t UTF-8, and dump binary columns with --hex-blob';

/** Reads a file, or standard input for `-`, which may be in gzip. Throws a `UsageError`. */
export async function readQueryFile(name: string): Promise<QueryFile> {
  const isPiped = name === '-';
  const saved = isPiped ? await standardInput() : readBytes('quota', name, MAX_FILE_BYTES);
  const source = isPiped ? 'standard input' : name;
  const bytes = inflated('quota', source, saved, MAX_FILE_BYTES);
  const text = decodeAtMost('quota', source, bytes, MAX_FILE_BYTES);
  const shown = isPiped ? 'stdin' : name;
  if (!isWellEncoded(bytes)) assertOnlyCommentsDamaged(shown, text);
  return new QueryFile(shown, text);
}

/** A literal with replacement characters would silently match other rows. */
function assertOnlyCommentsDamaged(name: string, file: string): void {
  const text = file.replaceAll(/\r\n?/g, '\n');
  let offset = 0;
  for (const lexeme of lexemesOf(text)) {
    const at = PLAIN_COMMENT.test(lexeme) ? -1 : lexeme.indexOf('\ufffd');
    if (at >= 0) throw new UsageError(new RefusedSql(offset + at, NOT_UTF8).locatedIn(name, text));
    offset += lexeme.length;
  }
}

async function standardInput(): Promise<Uint8Array> {
  const chunks: Buffer[] = [];
  let length = 0;
  for await (const chunk of process.stdin) {
    chunks.push(chunk);
    length += chunk.length;
    if (length > MAX_FILE_BYTES) break;
  }
  return Buffer.concat(chunks);
}
