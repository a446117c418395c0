import assert from 'node:assert';
import { test } from 'node:test';
import * as wavetank from 'wavetank/app';
import walletTests from './wallet-tests.cjs';

walletTests(wavetank, test, (rows) => assert.deepEqual(rows, []));
