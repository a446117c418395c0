/** Prints a warning to standard error, even with `--quiet`. */
export function warn(text: string): void {
  process.stderr.write(`wavetank: ${text}\n`);
}
