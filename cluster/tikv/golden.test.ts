import { runGoldenScripts } from '../../testing/golden/golden-script.ts';
import { TikvScript } from '../../testing/tikv/tikv-script.ts';

runGoldenScripts(new URL('testdata/', import.meta.url), () => new TikvScript());
