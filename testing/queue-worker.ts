/**
 * A machine that works for a queue, as a process that a test can kill: `node … <url> <script>`, the
 * script being that of its worker processes. It is missed sooner than a real one.
 */
import { serveQueue } from '../commands/soak/queue/serve-queue.ts';

const [, , url = '', script = ''] = process.argv;
await serveQueue({
  url,
  jobs: 1,
  stop: new AbortController().signal,
  done: () => {},
  lockMs: 1000,
  program: { file: process.execPath, before: [script] },
});
