import fc from 'fast-check';

// Without a seed, fast-check takes one from the clock, and the same commit may pass or fail.
fc.configureGlobal({ seed: 1 });
