/**
 * These kinds of value are serialized when they pass between the simulator and an application's
 * process. Other objects are passed as proxies, but a proxy cannot replace one of these values.
 */
import { types } from 'node:util';

/** A kind of value that is taken apart, and built again on the other side. */
interface Kind<T> {
  partsOf(value: T): unknown[];
  build(parts: never[]): unknown;
}

const ERRORS = { Error, EvalError, RangeError, ReferenceError, SyntaxError, TypeError, URIError };

function kind<T>(partsOf: Kind<T>['partsOf'], build: Kind<T>['build']): Kind<never> {
  return { partsOf, build };
}

/** By the tag of the value. Node's own functions reject a proxy in place of any of these. */
const PLATFORM: Readonly<Record<string, Kind<never>>> = {
  URL: kind(
    ({ href }: URL) => [href],
    ([href = '']) => new URL(href),
  ),
  URLSearchParams: kind(
    (params: URLSearchParams) => [String(params)],
    ([text]) => new URLSearchParams(text),
  ),
  Headers: kind(
    (headers: Headers) => [JSON.stringify([...headers])],
    ([entries = '']) => new Headers(JSON.parse(entries)),
  ),
  Request: kind(
    (request: Request) => [request.url, request.method, request.headers, bodyReader(request)],
    ([url = '', method = 'GET', headers = {}, read]) =>
      new Request(url, { method, headers, body: lazyBody(read), duplex: 'half' }),
  ),
  Response: kind(
    (response: Response) => {
      return [response.status, response.statusText, response.headers, bodyReader(response)];
    },
    ([status = 0, statusText = '', headers = {}, read]) =>
      status === 0
        ? Response.error()
        : new Response(lazyBody(read), { status, statusText, headers }),
  ),
};

const KINDS: Readonly<Record<string, Kind<never>>> = {
  ...PLATFORM,
  error: kind(partsOfError, buildError),
  array: kind(
    (array: unknown[]) => array,
    (items) => items,
  ),
  object: kind(
    (object: object) => Object.entries(object).flat(),
    (parts) => Object.fromEntries(pairsOf(parts)),
  ),
};

export function partsOf(name: string, value: object): unknown[] {
  return KINDS[name]?.partsOf(value as never) ?? [];
}

export function build(name: string, parts: unknown[]): unknown {
  return KINDS[name]?.build(parts as never[]);
}

/** Whether V8's serializer copies it whole. */
export function isCloned(value: object): boolean {
  const isBinary = ArrayBuffer.isView(value) || types.isArrayBuffer(value);
  return isBinary || types.isDate(value) || types.isRegExp(value);
}

/** The name of its kind, if the value is always copied. */
export function copiedKindOf(value: object): string | undefined {
  if (types.isNativeError(value) || value instanceof Error) return 'error';
  const tag = Object.prototype.toString.call(value).slice('[object '.length, -1);
  return Object.hasOwn(PLATFORM, tag) ? tag : undefined;
}

/** Whether it is an array or an object literal, of any realm. */
export function isPlain(value: unknown): value is object {
  if (typeof value !== 'object' || value === null || types.isProxy(value)) return false;
  const prototype: unknown = Object.getPrototypeOf(value);
  const isLiteral = prototype === null || Object.getPrototypeOf(prototype) === null;
  return Array.isArray(value) || (isLiteral && !types.isModuleNamespaceObject(value));
}

/** Whether it is plain and has no methods or accessors, so that a copy is as good as itself. */
export function isData(value: object): boolean {
  if (!isPlain(value)) return false;
  return Reflect.ownKeys(value).every((key) => {
    const property = Reflect.getOwnPropertyDescriptor(value, key) ?? {};
    return 'value' in property && typeof property.value !== 'function' && typeof key === 'string';
  });
}

function partsOfError(error: Error): unknown[] {
  const { name, message, stack, cause } = error;
  const base = Object.entries(ERRORS).findLast(([, type]) => error instanceof type)?.[0];
  const members = { ...error, ...(cause !== undefined && { cause }) };
  return [base ?? 'Error', name, message, stack, ...Object.entries(members).flat()];
}

function buildError([base = 'Error', name, message, stack, ...members]: unknown[]): Error {
  const error = new ERRORS[base as keyof typeof ERRORS]();
  for (const [key, value] of Object.entries({ name, message, stack })) {
    Object.defineProperty(error, key, { value, writable: true, configurable: true });
  }
  return Object.assign(error, Object.fromEntries(pairsOf(members)));
}

function pairsOf(parts: readonly unknown[]): [string, unknown][] {
  return parts.flatMap((key, i) => (i % 2 === 0 ? [[String(key), parts[i + 1]]] : []));
}

type BodyReader = (() => Promise<ArrayBuffer>) | undefined;

function bodyReader(message: Request | Response): BodyReader {
  return message.body === null ? undefined : () => message.arrayBuffer();
}

/** Leaves the original unread until the copy is read. */
function lazyBody(read: BodyReader): ReadableStream<Uint8Array> | null {
  if (read === undefined) return null;
  const pull = async (controller: ReadableStreamDefaultController<Uint8Array>): Promise<void> => {
    controller.enqueue(new Uint8Array(await read()));
    controller.close();
  };
  return new ReadableStream({ pull }, { highWaterMark: 0 });
}
