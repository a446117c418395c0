/**
 * tipocket searches the servers' logs for panics, and copies what it finds into its own log, in one
 * of two forms. Source: tipocket `pkg/control/panic_check.go`, and its earlier `control.go`.
 */

/** A heading, then each server on a line of its own, followed by its entries. */
const HEADING = /: \[\w+\] panic found:\s*$|^\s*panic found:\s*$/;
const SERVER = /^\s*node\[comp=\w+,ip=([^,\]]*)(?:,ns=[^,\]]*)?(?:,pod=([^,\]]*))?\]:/;
/** The entries as a list of Go, in brackets and separated by spaces. */
const LIST = /\d+ panics occurred in ns: \S+ pod (\S+)\. Content: \[/;
const NEXT_ENTRY = /(?<=\]) (?=\[\d{4}\/\d\d\/\d\d )/;

export interface RelayedLines {
  /** The server of these and the following lines; absent if the line names none. */
  readonly node?: string;
  readonly lines: readonly string[];
}

/** Undefined for any other line. */
export function relayedIn(line: string): RelayedLines | undefined {
  // An entry of a server, which most lines are, begins with a bracket.
  if (line[0] === '[') return undefined;
  if (HEADING.test(line)) return { lines: [] };
  const [label, address = '', pod = address] = SERVER.exec(line) ?? [];
  if (label !== undefined) return { node: pod, lines: [line.slice(label.length).trim()] };
  const list = LIST.exec(line);
  if (list === null) return undefined;
  const content = line.slice(list.index + list[0].length).trimEnd();
  // An entry ends with a bracket of its own, and the list may go on in the next line.
  const isClosed = content.endsWith(content.startsWith('[') ? ']]' : ']');
  return {
    node: list[1] ?? '',
    lines: (isClosed ? content.slice(0, -1) : content).split(NEXT_ENTRY),
  };
}
