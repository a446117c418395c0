/**
 * Up to 0.9.0, `init` wrote every default into the configuration, below a comment that says so.
 * No user chose those values, so a soak may vary them.
 */
export function statesDefaults(configuration: string): boolean {
  return /^#.*\bstates its default\b/m.test(configuration);
}
