const assert = require('node:assert');
const { test } = require('node:test');
const wavetank = require('wavetank/app');
const walletTests = require('./wallet-tests.cjs');

walletTests(wavetank, test, (rows) => assert.deepEqual(rows, []));
