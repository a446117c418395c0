/**
 * This folder works out how to start the Node process of an application from the command in its
 * definition. The command may name a script of `package.json`, the executable of a package, or a
 * loader of environment variables.
 */

/** The start of a Node process. */
export interface NodeCommand {
  /** Node's flags, the entry file, and its arguments. */
  readonly args: readonly string[];
  readonly cwd: string;
  readonly env: NodeJS.ProcessEnv;
  readonly hasTypeScript: boolean;
  /** Whether it belongs to a script such as `poststart`. */
  readonly isPostScript?: true;
}

/** The folder and the variables that every command of an application starts with. */
export type CommandEnvironment = Pick<NodeCommand, 'cwd' | 'env'>;
