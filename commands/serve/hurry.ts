import { SECOND_US } from '../../runner/settings/duration.ts';

/** How much virtual time a request may use at once, unless told otherwise. */
export const HURRY_US = SECOND_US;
