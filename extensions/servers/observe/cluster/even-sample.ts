/** The items of a whole run in bounded memory: when it is full, every second one goes. */
export class EvenSample<T> {
  items: T[] = [];
  private seen = 0;
  private stride = 1;

  constructor(private readonly limit = 2000) {}

  add(item: T): void {
    if (this.seen++ % this.stride !== 0 || this.items.push(item) <= this.limit) return;
    this.items = this.items.filter((_, i) => i % 2 === 0);
    this.stride *= 2;
  }
}
