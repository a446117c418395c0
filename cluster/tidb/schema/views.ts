import { notSimulated, type SqlError } from '../../shared/errors.ts';

interface View {
  readonly database: string;
  readonly name: string;
  readonly query: string;
}

/** With MySQL's behaviour a migration may define views. A statement that uses one is refused. */
export class Views {
  readonly all = new Set<View>();

  of(database: string): View[] {
    return [...this.all].filter((view) => view.database.toLowerCase() === database.toLowerCase());
  }

  find(database: string, name: string): View | undefined {
    return this.of(database).find((view) => view.name.toLowerCase() === name.toLowerCase());
  }

  drop(view: View): void {
    this.all.delete(view);
  }

  errorFor(database: string, name: string): SqlError | undefined {
    const remedy = 'query its tables, or leave out the requests that use it';
    return this.find(database, name) && notSimulated(`the use of the view ${name}: ${remedy}`);
  }
}
