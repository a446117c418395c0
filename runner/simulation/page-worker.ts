/**
 * The web worker of the report page. It receives a request, posts progress messages, and finally
 * posts the result.
 */
import type { Attempt, OperationReplay, SimulationMessage } from '../../reports/model/attempt.ts';
import { attempt } from './attempt.ts';
import { replayOperation } from './replay-operation.ts';

/** Virtual time between two progress messages; µs. */
const STEP_US = 1_000_000;

const scope = globalThis as unknown as {
  postMessage(message: SimulationMessage<unknown>): void;
  onmessage: (event: { readonly data: Attempt | OperationReplay }) => void;
};

scope.onmessage = ({ data }) => {
  let reportedUs = 0;
  const reached = (nowUs: number): void => {
    if (nowUs < reportedUs + STEP_US) return;
    reportedUs = nowUs;
    scope.postMessage({ reachedUs: nowUs });
  };
  const drain = messageDrain();
  const running =
    'operation' in data ? replayOperation(data, drain, reached) : attempt(data, drain, reached);
  running.then(
    (result) => scope.postMessage({ result }),
    (error) => scope.postMessage({ error: String(error) }),
  );
};

/**
 * Lets user code run until it waits for the cluster again, without Node APIs: a message on a
 * channel is delivered only after the microtask queue is empty.
 */
export function messageDrain(): () => Promise<void> {
  const { port1, port2 } = new MessageChannel();
  return () =>
    new Promise((resolve) => {
      // Assigned this way because Node's types lack the `onmessage` of a browser's ports.
      Object.assign(port1, { onmessage: () => resolve() });
      port2.postMessage(undefined);
    });
}
