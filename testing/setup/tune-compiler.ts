import { optimiseLate, tuneCompiler } from '../../runner/run/compiler.ts';

// Tests run many short simulations in one process, as the worker of a soak does.
tuneCompiler();
optimiseLate();
