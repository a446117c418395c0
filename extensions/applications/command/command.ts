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
