/** The run was interrupted before it started. The command line reports this as `unknown`. */
export class Interrupted extends Error {
  constructor() {
    super('interrupted before the run began: nothing was checked');
    this.name = 'Interrupted';
  }
}
