import * as wavetank from 'wavetank/app';
import walletTests from './wallet-tests.cjs';

walletTests(wavetank, test, (rows) => expect(rows).toEqual([]));
