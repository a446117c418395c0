import { expect, test } from 'vitest';
import { type Inspected, inspectPermissions } from './inspect.ts';

test.each([
  [34, 'all that the run needs are granted'],
  [35, 'the account may not create pods/portforward'],
])('on Kubernetes 1.%i, for an account that may only get: %s', async (minor, text) => {
  const api = {
    namespace: 'tidb',
    minorVersion: async () => minor,
    isAllowed: async ({ verb }: { verb: string }) => verb === 'get',
  };
  const diagnosis = await inspectPermissions({ api } as unknown as Inspected, { faults: [] });
  expect(JSON.stringify(diagnosis)).toContain(text);
});
