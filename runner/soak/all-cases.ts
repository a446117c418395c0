/** The case name of a soak that runs every case. */
export const ALL_CASES = 'all';
