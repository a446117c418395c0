/** Prints lines only after the result that they tell of is saved, so that a kill loses none. */
export class Announcer {
  private readonly lines: string[] = [];
  private isDirty = false;
  private saving: Promise<void> = Promise.resolve();

  constructor(
    private readonly save: () => Promise<void>,
    private readonly say: (text: string) => void,
  ) {}

  /** The result has changed. The changes that come during one save share the next. */
  announce(...lines: readonly string[]): void {
    this.lines.push(...lines);
    if (this.isDirty) return;
    this.isDirty = true;
    this.saving = this.saving.then(() => this.saveAndSay());
    // Its failure is thrown by `flush`.
    this.saving.catch(() => {});
  }

  flush(): Promise<void> {
    return this.saving;
  }

  private async saveAndSay(): Promise<void> {
    const lines = this.lines.splice(0);
    this.isDirty = false;
    await this.save();
    for (const line of lines) this.say(line);
  }
}
