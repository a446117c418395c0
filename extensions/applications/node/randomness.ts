import type { CaseRandom } from '../../../cases/shared/case-definition.ts';
import type { Callback, InterceptedCall, Patches, Realm } from './patches.ts';
import type { AsyncScope } from './scope.ts';

export function interceptMath(patches: Patches, { Math: math }: Realm): void {
  patches.intercept(math, 'random', ({ scope }) => numbersOf(scope).nextInt(2 ** 53) / 2 ** 53);
}

/** Makes the random functions of `crypto` follow the seed. */
export function interceptRandomness(patches: Patches): void {
  const crypto = process.getBuiltinModule('node:crypto');
  patches.intercept(crypto, 'randomUUID', uuid);
  patches.intercept(crypto, 'randomUUIDv7', timeOrderedUuid);
  patches.intercept(crypto.webcrypto, 'randomUUID', uuid);
  patches.intercept(crypto.webcrypto, 'getRandomValues', (call) => fill(call.scope, call.real()));
  patches.intercept(crypto, 'randomFillSync', ({ scope, args, real }) =>
    fill(scope, real(), ...(args.slice(1) as number[])),
  );
  const withCallback = (name: string, generate: (call: InterceptedCall) => unknown): void =>
    patches.intercept(crypto, name, (call) => {
      const done = call.args.at(-1);
      if (typeof done !== 'function') return generate(call);
      setImmediate(done as Callback, null, generate({ ...call, args: call.args.slice(0, -1) }));
      return undefined;
    });
  // Node's function is called first, so that it rejects invalid arguments.
  withCallback('randomBytes', ({ scope, args, real }) => fill(scope, real(args)));
  withCallback('randomFill', ({ args }) => Reflect.apply(crypto.randomFillSync, crypto, args));
  withCallback('randomInt', ({ scope, args, real }) => {
    real(args);
    const [min = 0, max = 0] = (args[1] === undefined ? [0, args[0]] : args) as number[];
    return min + numbersOf(scope).nextInt(max - min);
  });
}

function numbersOf({ process, random }: AsyncScope): CaseRandom {
  process.drewRandom();
  return random ?? process.numbers;
}

/** Overwrites a buffer or a typed array. `offset` and `size` count its elements. */
function fill(scope: AsyncScope, target: unknown, offset = 0, size?: number): unknown {
  const view = ArrayBuffer.isView(target) ? target : new Uint8Array(target as ArrayBuffer);
  const width = 'BYTES_PER_ELEMENT' in view ? Number(view.BYTES_PER_ELEMENT) : 1;
  const length = size === undefined ? view.byteLength - offset * width : size * width;
  const bytes = new Uint8Array(view.buffer, view.byteOffset + offset * width, length);
  const random = scope.random ?? scope.process.bytes;
  for (let i = 0; i < length; i++) bytes[i] = random.nextInt(256);
  scope.process.drewRandom(view);
  return target;
}

function uuid({ scope }: InterceptedCall): string {
  const bytes = Buffer.alloc(16);
  fill(scope, bytes);
  return uuidText(bytes, 4);
}

function timeOrderedUuid({ scope }: InterceptedCall): string {
  const bytes = Buffer.alloc(16);
  fill(scope, bytes);
  bytes.writeUIntBE(scope.process.wallMs(), 0, 6);
  return uuidText(bytes, 7);
}

function uuidText(bytes: Buffer, version: number): string {
  bytes.writeUInt8((bytes.readUInt8(6) & 0x0f) | (version << 4), 6);
  bytes.writeUInt8((bytes.readUInt8(8) & 0x3f) | 0x80, 8);
  return bytes.toString('hex').replace(/(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-');
}
