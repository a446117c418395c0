/**
 * The simulation as a worker of the report's page: takes an {@link Attempt}, answers with the time
 * it has reached, again and again, and at last with the result.
 */
import type { Attempt, AttemptMessage } from '../../reports/model/attempt.ts';
import { attempt } from './attempt.ts';

/** Virtual time between two messages about progress, µs. */
const STEP_US = 1_000_000;

const scope = globalThis as unknown as {
  postMessage(news: AttemptMessage): void;
  onmessage: (event: { readonly data: Attempt }) => void;
};

scope.onmessage = ({ data }) => {
  let toldUs = 0;
  const reached = (nowUs: number): void => {
    if (nowUs < toldUs + STEP_US) return;
    toldUs = nowUs;
    scope.postMessage({ reachedUs: nowUs });
  };
  attempt(data, messageDrain(), reached).then(
    (result) => scope.postMessage({ result }),
    (error) => scope.postMessage({ error: String(error) }),
  );
};

/**
 * Lets user code run until it waits for the cluster again, without Node: a message to oneself comes
 * back after all promises that can be settled have been.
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
