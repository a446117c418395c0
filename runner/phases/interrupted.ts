/** The run was interrupted before it started. The command line reports this as `unknown`. */
export class Interrupted extends Error {
  constructor(message = 'interrupted before the run began: nothing was checked') {
    super(message);
    this.name = 'Interrupted';
  }
}
