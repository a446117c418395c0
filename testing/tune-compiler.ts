import { tuneCompiler } from '../runner/run/compiler.ts';

// Tests run simulations in their own process, as the command line does.
tuneCompiler();
