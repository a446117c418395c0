/**
 * This folder connects the simulator with the child process of an application instance. `link.ts`
 * carries synchronous calls in both directions, and `membrane.ts` decides whether a value is copied
 * or passed as a proxy.
 */
import { deserialize, serialize } from 'node:v8';

/** A blocking byte stream to the other process. */
export interface Pipe {
  write(bytes: Uint8Array): void;
  /** Waits for some bytes. Throws if the other side has ended. */
  read(): Uint8Array;
}

type Method = (...args: never[]) => unknown;

type Message =
  | readonly ['notify' | 'call', method: string, args: readonly unknown[]]
  | readonly ['return', value: unknown];

const HEADER_BYTES = 4;

/**
 * Calls between the simulator and a child process. Exactly one of the two runs at any time, while
 * the other waits for it and serves its calls. So calls are synchronous, and may be nested.
 */
export class ProcessLink<Remote extends Record<keyof Remote, Method>> {
  private outbox: Message[] = [];
  private buffered: Buffer = Buffer.alloc(0);

  /** @param local the methods that the other side may call */
  constructor(
    private readonly pipe: Pipe,
    private readonly local: object,
  ) {}

  /** Queues a call without a result. It is sent when the other side runs next. */
  notify<Name extends keyof Remote & string>(name: Name, ...args: Parameters<Remote[Name]>): void {
    this.outbox.push(['notify', name, args]);
  }

  call<Name extends keyof Remote & string>(
    name: Name,
    ...args: Parameters<Remote[Name]>
  ): ReturnType<Remote[Name]> {
    this.outbox.push(['call', name, args]);
    this.flush();
    return this.wait() as ReturnType<Remote[Name]>;
  }

  /** Ends the other side's `wait` with a value, and waits in turn. */
  handOver(value?: unknown): unknown {
    this.outbox.push(['return', value]);
    this.flush();
    return this.wait();
  }

  flush(): void {
    const body = serialize(this.outbox);
    this.outbox = [];
    const frame = Buffer.alloc(HEADER_BYTES + body.length);
    frame.writeUInt32LE(body.length);
    frame.set(body, HEADER_BYTES);
    this.pipe.write(frame);
  }

  /** Serves the other side until it returns a value. */
  wait(): unknown {
    for (;;) {
      for (const message of this.readFrame()) {
        if (message[0] === 'return') return message[1];
        const [kind, name, args] = message;
        const result: unknown = Reflect.apply(Reflect.get(this.local, name), this.local, args);
        if (kind === 'notify') continue;
        this.outbox.push(['return', result]);
        this.flush();
      }
    }
  }

  private readFrame(): Message[] {
    this.fill(HEADER_BYTES);
    const end = HEADER_BYTES + this.buffered.readUInt32LE();
    this.fill(end);
    const body = this.buffered.subarray(HEADER_BYTES, end);
    this.buffered = this.buffered.subarray(end);
    return deserialize(body);
  }

  private fill(bytes: number): void {
    if (this.buffered.length >= bytes) return;
    const chunks: Uint8Array[] = [this.buffered];
    for (let length = this.buffered.length; length < bytes; ) {
      const chunk = this.pipe.read();
      chunks.push(chunk);
      length += chunk.length;
    }
    this.buffered = Buffer.concat(chunks);
  }
}

/** An object whose method calls are passed to a function, by their names. */
export function forwarding<T>(forward: (name: keyof T & string, args: never) => void): T {
  const get = (_: object, name: string) => {
    return (...args: unknown[]) => forward(name as keyof T & string, args as never);
  };
  return new Proxy({}, { get }) as T;
}
