/** A timestamp with a year, as TiDB, log collectors and log viewers write it. */
const TIMESTAMP =
  /(\d{4})[/-](\d\d)[/-](\d\d)[\sT]+(\d\d:\d\d:\d\d(?:[.,]\d+)?)\s*(?:(?:\(UTC)?([+-]\d\d):?(\d\d))?/;
/** Length of TiDB's own format, `2026/05/06 10:00:00.000 +08:00`. */
const TIDB_FORMAT_CHARS = 30;
/** `Jun  9 22:14:03` in syslog, and `Sun Jun  9 22:14:03 2024` from `dmesg -T`. */
const SYSLOG = /\b([A-Z][a-z]{2}) +(\d\d?) (\d\d:\d\d:\d\d)(?: (\d{4})\b)?/;
/** Seconds since boot, from `dmesg`. */
const UPTIME = /\[\s*(\d+)\.\d{6}\]/;

/** A file name without the timestamp that TiDB adds when it rotates its log. */
export function withoutRotationTime(file: string): string {
  return file.replace(/-\d{4}-\d\d-\d\dT[\d.-]+(?=\.log)/, '');
}

/** The first timestamp in a text, without its zone; empty if there is none. */
export function timeIn(text: string): string {
  const [all, year, month, day, clock] = TIMESTAMP.exec(text) ?? [];
  return all === undefined ? '' : `${year}/${month}/${day} ${clock}`;
}

/** The time of an entry that starts at `head`, or else the one that a collector put before it. */
export function timeAt(text: string, head: number): string {
  return timeIn(text.slice(head, head + 40)) || timeIn(text.slice(0, head));
}

/** The first timestamp in a text in ms since the epoch; NaN if there is none. */
export function epochMsIn(text: string): number {
  // The regular expression would dominate the time for a large log.
  if (text.length === TIDB_FORMAT_CHARS && text[4] === '/') return Date.parse(text);
  const [, year, month, day, clock = '', hours = '+00', minutes = '00'] =
    TIMESTAMP.exec(text) ?? [];
  return Date.parse(`${year}-${month}-${day}T${clock.replace(',', '.')}${hours}:${minutes}`);
}

/**
 * The time of a line of the system log. It may lack the year, the zone or the date, so `ms` can be
 * compared only with other lines of that log. Empty and NaN if the line has no time.
 */
export function systemTimeIn(line: string): { readonly time: string; readonly ms: number } {
  if (timeIn(line) !== '') return { time: timeIn(line), ms: epochMsIn(line) };
  const [all, month, day, clock, year] = SYSLOG.exec(line) ?? [];
  if (all !== undefined) {
    const ms = Date.parse(`${month} ${day} ${year ?? 2000} ${clock} UTC`);
    return { time: all.replace(/ +/g, ' '), ms };
  }
  const seconds = UPTIME.exec(line)?.[1];
  return { time: seconds ? `${seconds} s after boot` : '', ms: Number(seconds) * 1000 };
}
