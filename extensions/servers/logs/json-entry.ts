export type JsonFields = Readonly<Record<string, unknown>>;

/**
 * Parses a JSON object or array; undefined for anything else. Integers that a double would round,
 * such as connection IDs, become strings.
 */
export function jsonOf(text: string): object | undefined {
  const json = text.replace(/,\s*$/, '');
  const exact = json.replace(/([:[,]\s*)(\d{16,})(?=\s*[,}\]])/g, '$1"$2"');
  for (const each of exact === json ? [json] : [exact, json]) {
    try {
      const value: unknown = JSON.parse(each);
      return isObject(value) ? value : undefined;
    } catch {
      // The replacement may have hit digits inside a string.
    }
  }
  return undefined;
}

export function isObject(value: unknown): value is object {
  return typeof value === 'object' && value !== null;
}

/** Converts an entry in TiDB's JSON format to its default text format. */
export function ownLine({
  time,
  level,
  caller,
  message,
  ...fields
}: JsonFields): string | undefined {
  if (![time, caller, message].every((each) => typeof each === 'string')) return undefined;
  const rest = Object.entries(fields).map(([name, value]) => {
    const text = typeof value === 'string' ? value : JSON.stringify(value);
    return ` ["${name}"=${JSON.stringify(text)}]`;
  });
  return `[${time}] [${level}] [${caller}] [${JSON.stringify(message)}]${rest.join('')}\n`;
}
