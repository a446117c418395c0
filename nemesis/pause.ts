/** The nemesis that suspends a process without killing it. */

import { oneOf } from './faults/targets.ts';
import type { NemesisEntry } from './nemesis.ts';
import { roundOf, secondsUs } from './plan/round.ts';

export const PAUSE = {
  // Like a long GC pause, a debugger or a VM migration: the process resumes with expired leases and
  // does not know how long it was paused. Keep-alive may miss a short pause.
  pause: {
    summary: 'pause one process (SIGSTOP) for 1 to 19 s or for 60 to 179 s, then resume it',
    generate(occasion) {
      const { random, topology } = occasion;
      const specs = [{ fault: 'pause', target: oneOf(random, topology.nodes).name }];
      if (random.nextInt(2) > 0) return roundOf(occasion, specs);
      return roundOf(occasion, specs, secondsUs(random, 1, 20));
    },
  },
} satisfies Record<string, NemesisEntry>;
