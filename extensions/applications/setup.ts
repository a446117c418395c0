/**
 * `wavetank/app/setup`, for Vitest's `setupFiles` or `node --import`. A package that a test imports
 * before the first run may keep a reference to `Date.now` or `crypto.randomBytes`. With this file,
 * that reference follows the seed during a run, and behaves like Node's own outside of one.
 */
import { interceptEarly } from './inline/interception.ts';

interceptEarly();
