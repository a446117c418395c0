/** The wish to end came before the run began. The command line says so, and ends as unknown. */
export class Interrupted extends Error {
  constructor() {
    super('interrupted before the run began: nothing was checked');
    this.name = 'Interrupted';
  }
}
