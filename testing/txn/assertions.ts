import type { Assertions } from '../../cluster/checks/assertions.ts';
import type { ResponseContext } from '../../cluster/checks/responses/response-context.ts';
import { Sampler } from '../../cluster/checks/responses/sampler.ts';
import { Latest } from '../../cluster/shared/latest.ts';
import { Collector } from '../../rules/collector.ts';
import { render } from '../../rules/render.ts';

/** Assertions for the test of an invariant. A violation throws `rule: message`. */
export function throwingAssertions(): Assertions {
  const { examined, skipped } = new Collector();
  const fail: Assertions['fail'] = (rule, message) => {
    throw new Error(`${rule}: ${render(message)}`);
  };
  const abort: Assertions['abort'] = (error) => {
    throw error;
  };
  return { examined, skipped, fail, abort };
}

/** The same for the rules on responses, all of which come from node 1. */
export function throwingContext(
  nowUs = (): number => 0,
  newestTs = (): number => 0,
): ResponseContext {
  const [rules, sampler] = [throwingAssertions(), new Sampler(nowUs)];
  return {
    rules,
    sampler,
    acknowledgedUs: new Latest(16),
    nowUs,
    newestTs,
    activeNode: () => 1,
    activeName: () => ['node 1'],
  };
}
