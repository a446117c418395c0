const wavetank = require('wavetank/app');
const walletTests = require('./wallet-tests.cjs');

walletTests(wavetank, test, (rows) => expect(rows).toEqual([]));
