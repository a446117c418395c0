// In this folder: npx vitest run. The first test fails on purpose, to show a finding.
import { test } from 'vitest';
import { explore } from 'wavetank/app';
import { walletWith } from './wallet.mjs';

test('pay.ts pays an order once', () => explore({ case: walletWith('./pay.ts') }));

test('pay-once.ts pays an order once', () => explore({ case: walletWith('./pay-once.ts') }));
