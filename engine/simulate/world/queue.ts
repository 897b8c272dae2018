/**
 * The event queue of a simulation: earliest first, and first in, first out within one instant. It is a 4-ary
 * heap on typed arrays, which events for the current instant bypass.
 */
import type { Instant } from "../../base/time.ts";

export interface ScheduledEvent {
  happen(): void;
}

const ARITY = 4;

export class EventQueue {
  /** The instant of the item taken last; nothing can be planned before it. */
  now: Instant;
  private times = new Float64Array(1_024);
  private serials = new Float64Array(1_024);
  private readonly items: (ScheduledEvent | undefined)[] = [];
  private size = 0;
  private serial = 0;
  /** Items planned for the current instant; they come after those that the heap already holds for it. */
  private atOnce: ScheduledEvent[] = [];
  private atOnceDone = 0;

  constructor(start: Instant = 0) {
    this.now = start;
  }

  /** When the next item is due, `Infinity` if nothing is planned. */
  get nextAt(): Instant {
    if (this.atOnceDone < this.atOnce.length) return this.now;
    return this.size === 0 ? Infinity : (this.times[0] ?? Infinity);
  }

  plan(at: Instant, item: ScheduledEvent): void {
    if (at <= this.now) {
      this.atOnce.push(item);
      return;
    }
    if (this.size === this.times.length) this.grow();
    this.serial += 1;
    this.siftUp(this.size, at, this.serial, item);
    this.size += 1;
  }

  /** Removes the next item and moves `now` to its instant; undefined when nothing is planned. */
  take(): ScheduledEvent | undefined {
    const earliest = this.times[0] ?? Infinity;
    if (this.size > 0 && earliest <= this.now) return this.pop();
    if (this.atOnceDone < this.atOnce.length) return this.takeAtOnce();
    if (this.size === 0) return undefined;
    this.now = earliest;
    return this.pop();
  }

  private takeAtOnce(): ScheduledEvent | undefined {
    const item = this.atOnce[this.atOnceDone];
    this.atOnceDone += 1;
    if (this.atOnceDone === this.atOnce.length) {
      this.atOnce.length = 0;
      this.atOnceDone = 0;
    }
    return item;
  }

  private pop(): ScheduledEvent | undefined {
    const first = this.items[0];
    this.size -= 1;
    const last = this.items[this.size];
    this.items[this.size] = undefined;
    if (this.size > 0 && last !== undefined) {
      this.siftDown(this.times[this.size] ?? 0, this.serials[this.size] ?? 0, last);
    }
    return first;
  }

  private siftUp(from: number, at: Instant, serial: number, item: ScheduledEvent): void {
    let place = from;
    while (place > 0) {
      const parent = (place - 1) >> 2;
      if (!this.isBefore(at, serial, parent)) break;
      this.move(parent, place);
      place = parent;
    }
    this.put(place, at, serial, item);
  }

  private siftDown(at: Instant, serial: number, item: ScheduledEvent): void {
    let place = 0;
    for (;;) {
      const child = this.earliestChild(place);
      if (child < 0 || this.isBefore(at, serial, child)) break;
      this.move(child, place);
      place = child;
    }
    this.put(place, at, serial, item);
  }

  private earliestChild(place: number): number {
    const first = ARITY * place + 1;
    if (first >= this.size) return -1;
    let best = first;
    const end = Math.min(first + ARITY, this.size);
    for (let child = first + 1; child < end; child += 1) {
      if (this.isBefore(this.times[child] ?? 0, this.serials[child] ?? 0, best)) best = child;
    }
    return best;
  }

  private isBefore(at: Instant, serial: number, place: number): boolean {
    const other = this.times[place] ?? 0;
    return at < other || (at === other && serial < (this.serials[place] ?? 0));
  }

  private move(from: number, to: number): void {
    this.times[to] = this.times[from] ?? 0;
    this.serials[to] = this.serials[from] ?? 0;
    this.items[to] = this.items[from];
  }

  private put(place: number, at: Instant, serial: number, item: ScheduledEvent): void {
    this.times[place] = at;
    this.serials[place] = serial;
    this.items[place] = item;
  }

  private grow(): void {
    const times = new Float64Array(2 * this.times.length);
    const serials = new Float64Array(2 * this.serials.length);
    times.set(this.times);
    serials.set(this.serials);
    this.times = times;
    this.serials = serials;
  }
}
