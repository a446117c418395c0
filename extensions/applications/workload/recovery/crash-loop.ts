const CRASHES_MAX = 5;

/** Crashes after the heal. The first has decided the verdict, and each one costs a real start. */
export class CrashLoop {
  private crashes = 0;
  private resolve = (): void => {};
  readonly found = new Promise<void>((resolve) => (this.resolve = resolve));

  get isFound(): boolean {
    return this.crashes >= CRASHES_MAX;
  }

  add(): void {
    if (++this.crashes === CRASHES_MAX) this.resolve();
  }
}
