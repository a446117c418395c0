/** `35.2 MiB`, `2.4 KiB`, `885 bytes`. */
export function formatSize(bytes: number): string {
  if (bytes < 2 ** 10) return bytes === 1 ? '1 byte' : `${bytes} bytes`;
  const [unit, name] = bytes < 2 ** 20 ? [2 ** 10, 'KiB'] : [2 ** 20, 'MiB'];
  return `${(bytes / unit).toFixed(1)} ${name}`;
}

export const BYTE_UNITS: readonly (readonly [name: string, bytes: number])[] = [
  ['TB', 2 ** 40],
  ['GB', 2 ** 30],
  ['MB', 2 ** 20],
  ['KB', 2 ** 10],
];

/** `512KB`, `16MB`: in the largest unit that leaves no fraction. */
export function formatByteSize(bytes: number): string {
  const unit = BYTE_UNITS.find(([, size]) => bytes % size === 0);
  return unit === undefined ? String(bytes) : `${bytes / unit[1]}${unit[0]}`;
}

/** The size at the start of a log field or a plan's cell. TiDB's KB and TiFlash's KiB are equal. */
export function parseTidbSize(text: string): number | undefined {
  const [, number, unit = ''] = /^\s*(\d+(?:\.\d+)?)\s*(?:([KMGT])i?B)?/.exec(text) ?? [];
  if (number === undefined) return undefined;
  const [, bytes = 1] = BYTE_UNITS.find(([name]) => name === `${unit}B`) ?? [];
  return Math.round(Number(number) * bytes);
}
