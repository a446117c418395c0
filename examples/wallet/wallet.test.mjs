import { test } from 'vitest';
import { explore } from 'wavetank/app';

test('an order is paid once', { timeout: 600_000 }, ({ signal }) =>
  explore({ case: './wallet.mjs', signal }),
);
