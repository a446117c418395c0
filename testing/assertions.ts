import type { Assertions } from '../cluster/checks/events/assertions.ts';
import { Collector } from '../rules/collector.ts';
import { render } from '../rules/render.ts';

/** Assertions for the test of an invariant. A violation throws `rule: message`. */
export function throwingAssertions(): Assertions {
  const { examined, skipped } = new Collector();
  const fail: Assertions['fail'] = (rule, message) => {
    throw new Error(`${rule}: ${render(message)}`);
  };
  return { examined, skipped, fail };
}
