import { runGoldenScripts } from '../../testing/golden/golden-script.ts';
import { PdScript } from '../../testing/pd/pd-script.ts';

runGoldenScripts(new URL('testdata/', import.meta.url), () => new PdScript());
