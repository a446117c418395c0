/**
 * A request that cannot be carried out as given. The command line prints its message without a
 * stack, and exits with code 2.
 */
export class UsageError extends Error {
  override readonly name: string = 'UsageError';
}
