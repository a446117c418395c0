/** The nemesis of tipocket that scales the cluster out, and in again. */

import type { NemesisEntry } from './nemesis.ts';
import { roundOf } from './plan/round.ts';

export const SCALING = {
  // tipocket also adds PD members; here PD's membership is fixed.
  scaling: {
    summary: 'add two TiDB nodes and two stores for 60 to 179 s, then remove them',
    generate(occasion) {
      const twoMore = { fault: 'scale_out', parameters: { count: 2 } };
      const specs = ['tidb', 'tikv'].map((target) => ({ ...twoMore, target }));
      return roundOf(occasion, specs);
    },
  },
} satisfies Record<string, NemesisEntry>;
