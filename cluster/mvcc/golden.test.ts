import { runGoldenScripts } from '../../testing/golden/golden-script.ts';
import { MvccScript } from '../../testing/mvcc/mvcc-script.ts';

runGoldenScripts(new URL('testdata/', import.meta.url), () => new MvccScript());
