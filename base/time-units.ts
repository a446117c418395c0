/** Virtual time is counted in microseconds. */
export const SECOND_US = 1_000_000;
