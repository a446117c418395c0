/** The prefix that a log collector adds: `db-1  | `, `host tidb[7]: `, a timestamp. */
const PREFIX = String.raw`(?:^|\| |\[\d+\]: |^\S+Z )`;

/** The first line of a crash report. */
const CRASH = new RegExp(
  [
    // The Go runtime.
    `${PREFIX}(?:panic|fatal error): `,
    // InnoDB, and an entry that has lost its time.
    String.raw`\] ?\[FATAL\]`,
    // Rust, before TiKV has installed its panic hook.
    String.raw`\bthread '.*'(?: \(\d+\))? panicked at\b`,
    // MySQL and MariaDB.
    String.raw`(?:mysqld|mariadbd)\S* got (?:signal|exception) `,
    String.raw`\bAssertion (?:.* failed|failure)`,
    // systemd.
    "Main process exited, code=dumped|Failed with result 'oom-kill'",
  ].join('|'),
);

/** Whether a line that is no entry of TiDB, TiKV or PD reports that the server crashed. */
export function isCrashLine(line: string): boolean {
  // Quoted text may be a statement, or the message of a panic that was recovered.
  const [unquoted = ''] = line.split('"', 1);
  return CRASH.test(unquoted);
}

const QUOTED_CHARACTERS = 300;

/** A FATAL entry has its whole stack in one line. */
export function clipped(line: string): string {
  return line.length > QUOTED_CHARACTERS ? `${line.slice(0, QUOTED_CHARACTERS)}…` : line;
}
