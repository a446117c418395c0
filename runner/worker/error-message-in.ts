/** The most informative line of a crashed process's standard error. */
export function errorMessageIn(stderr: string): string | undefined {
  const lines = stderr
    .split('\n')
    .map((line) => line.trim())
    .filter((line) => line !== '' && !/^Node\.js v\d/.test(line));
  // Node prints whatever was thrown below its line of source, or at least above its stack.
  return (
    lines.find((line) => /^(wavetank: cannot|Uncaught|\w*Error\b)/.test(line)) ??
    lines.find((line, at) => line !== '{' && /^\^+$/.test(lines[at - 1] ?? '')) ??
    lines.find((_, at) => lines[at + 1]?.startsWith('at ')) ??
    lines.at(-1)
  );
}
