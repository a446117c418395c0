/**
 * GitHub's runner executes a line of output that begins with `::` or contains `##[`. Causes, server
 * errors and a case's own output may contain either, so the standard streams escape both.
 */
import { isUtf8 } from 'node:buffer';

/** The position inside either marker. The runner ignores white space at the start of a line. */
const INSIDE_MARKER = /(?=:)(?<=^[\s\u0085]*:)|(?=\[)(?<=##)/gm;

let isOwnCommand = false;

export function isInGithubActions(): boolean {
  const { GITHUB_ACTIONS: inWorkflow } = process.env;
  return inWorkflow === 'true';
}

/** Returns a filter for the chunks of one stream. A marker may span two chunks. */
export function commandEscaper(): (chunk: string) => string {
  let tail = '';
  return (chunk) => {
    const escaped = isJson(chunk)
      ? chunk.replaceAll('##[', '##\\u005b')
      : (tail + chunk).replace(INSIDE_MARKER, ' ').slice(tail.length);
    const text = tail + escaped;
    const line = text
      .slice(Math.max(text.lastIndexOf('\n'), text.lastIndexOf('\r')) + 1)
      .trimStart();
    // Only the end of a longer line can still become a marker.
    tail = line.length > 2 ? `…${line.slice(-2)}` : line;
    return escaped;
  };
}

/** The output of `--json` must keep its values. */
function isJson(chunk: string): boolean {
  if (!chunk.includes('##[') || !/^[[{]/.test(chunk)) return false;
  try {
    JSON.parse(chunk);
    return true;
  } catch {
    return false;
  }
}

/** In GitHub Actions, escapes everything that this process prints from now on. */
export function escapeWorkflowCommands(): void {
  if (!isInGithubActions()) return;
  for (const stream of [process.stdout, process.stderr]) {
    const write = stream.write.bind(stream) as (chunk: unknown, ...rest: unknown[]) => boolean;
    const escaped = commandEscaper();
    stream.write = (chunk: string | Uint8Array, ...rest: unknown[]): boolean => {
      if (isOwnCommand) return write(chunk, ...rest);
      if (typeof chunk === 'string') return write(escaped(chunk), ...rest);
      const encoding = isUtf8(chunk) ? 'utf8' : 'latin1';
      const text = escaped(Buffer.from(chunk).toString(encoding));
      return write(Buffer.from(text, encoding), ...rest);
    };
  }
}

/** Prints Wavetank's own commands. They go to standard error, because the result may be JSON. */
export function printWorkflowCommands(lines: string): void {
  isOwnCommand = true;
  try {
    process.stderr.write(lines);
  } finally {
    isOwnCommand = false;
  }
}
