import type { JSX } from 'preact';
import { isRecoveredPanic } from '../../wording/recovered-panic.ts';

/** The time and level of TiDB's unified log format. */
const PREFIX = /^\[\d{4}\/\d\d\/\d\d [^\]]+\] \[([A-Z]+)\] /;

const LEVEL_LOOKS: Readonly<Record<string, string>> = {
  WARN: 'unknown',
  ERROR: 'invalid',
  FATAL: 'invalid',
};

/** A log line without its own timestamp, because the page shows the time of the run beside it. */
export function LogText({ line }: { line: string }): JSX.Element {
  const [prefix = '', level] = PREFIX.exec(line) ?? [];
  return (
    <span class="log-text">
      {level !== undefined && <b class={LEVEL_LOOKS[level] ?? 'soft'}>{level} </b>}
      {isRecoveredPanic(line) && <i class="soft">(cancellation) </i>}
      {unescaped(line.slice(prefix.length))}
    </span>
  );
}

/** The log quotes a stack or a statement on one line. */
export function unescaped(line: string): string {
  const characters: Readonly<Record<string, string>> = { n: '\n', t: '\t' };
  return line.replace(/\\([nt"\\])/g, (_, char: string) => characters[char] ?? char);
}
