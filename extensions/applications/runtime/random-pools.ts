/**
 * uuid and nanoid fill a pool of random bytes, and hand it out over many calls. The rest of a pool
 * would outlive its run, so the next seed would start with other bytes than in a fresh process.
 * Their offsets are private, but both refill a pool whose `length` says that too little is left.
 * This concerns only packages that the test's own process has loaded.
 */

const POOLING_PACKAGE = /[\\/]node_modules[\\/](?:uuid|nanoid)[\\/]/;
/** Smaller buffers hold a single value. */
const POOL_BYTES_MIN = 128;

const pools = new Set<ArrayBufferView>();

/** Called after a buffer was filled with seeded bytes. */
export function refilled(view: ArrayBufferView): void {
  if (view.byteLength < POOL_BYTES_MIN || !POOLING_PACKAGE.test(new Error().stack ?? '')) return;
  Reflect.deleteProperty(view, 'length');
  pools.add(view);
}

/** Makes every pool look exhausted, as it is when its package has just been loaded. */
export function exhaustRandomPools(): void {
  for (const pool of pools) Object.defineProperty(pool, 'length', { value: 0, configurable: true });
  pools.clear();
}
