/**
 * The module behind the entry points `wavetank/app` and `wavetank/app/setup`, which the build
 * writes. It is always loaded in Node's own realm.
 */
export * from './index.ts';
export { interceptEarly, useRealm } from './inline/interception.ts';
