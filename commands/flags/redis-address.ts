import type { Scalar } from '../../runner/settings/scalar.ts';

export const REDIS_ADDRESS: Scalar<string> = {
  expected: 'an address such as redis://localhost:6379',
  parse: (text) => (/^rediss?:\/\/[^/]/.test(text) && URL.canParse(text) ? text : undefined),
};

/** The address without user name and password, for messages. */
export function withoutCredentials(address: string): string {
  const { protocol, host } = new URL(address);
  return `${protocol}//${host}`;
}
