import { useEffect, useRef, useState } from 'preact/hooks';
import type { Attempt, OperationReplay, SimulationMessage } from '../../model/attempt.ts';
import { unpack } from './mount.tsx';

interface Simulation<Request, Result> {
  /** Undefined unless it runs. */
  readonly reachedUs: number | undefined;
  readonly error: string;
  start(request: Request, done: (result: Result) => void): void;
  stop(): void;
}

/** Runs the simulator that the page contains in a web worker, one request at a time. */
export function useSimulation<Request extends Attempt | OperationReplay, Result>(): Simulation<
  Request,
  Result
> {
  const [reachedUs, setReachedUs] = useState<number | undefined>(undefined);
  const [error, setError] = useState('');
  const worker = useRef<Promise<Worker> | undefined>(undefined);
  const stop = (): void => {
    worker.current?.then((running) => running.terminate(), Boolean);
    worker.current = undefined;
    setReachedUs(undefined);
  };
  useEffect(() => stop, []);
  const start = (request: Request, done: (result: Result) => void): void => {
    const onMessage = (message: SimulationMessage<Result>): void => {
      if ('reachedUs' in message) {
        setReachedUs(message.reachedUs);
        return;
      }
      if ('error' in message) setError(message.error);
      else done(message.result);
      stop();
    };
    setError('');
    setReachedUs(0);
    worker.current = startWorker(onMessage);
    worker.current.then(
      (started) => started.postMessage(request),
      (thrown) => onMessage({ error: String(thrown) }),
    );
  };
  return { reachedUs, error, start, stop };
}

async function startWorker<Result>(
  onMessage: (message: SimulationMessage<Result>) => void,
): Promise<Worker> {
  const script = (await unpack('simulation')) as string;
  const url = URL.createObjectURL(new Blob([script], { type: 'text/javascript' }));
  const worker = new Worker(url);
  URL.revokeObjectURL(url);
  worker.onmessage = ({ data }: MessageEvent<SimulationMessage<Result>>) => onMessage(data);
  worker.onerror = (event) => onMessage({ error: event.message });
  return worker;
}
