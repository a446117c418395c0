/**
 * A queue worker as a process that a test can kill: `node … <url> <script>`, where the script is
 * that of its worker processes. Its job lock expires sooner than a real worker's.
 */
import { serveQueue } from '../serve-queue.ts';

const [, , url = '', script = ''] = process.argv;
await serveQueue({
  url,
  jobs: 1,
  stop: new AbortController().signal,
  done: () => {},
  lockMs: 1000,
  program: { file: process.execPath, before: [script] },
});
