import { runGoldenScripts } from '../../testing/golden/golden-script.ts';
import { RaftScript } from '../../testing/raft/raft-script.ts';

runGoldenScripts(new URL('testdata/', import.meta.url), () => new RaftScript());
