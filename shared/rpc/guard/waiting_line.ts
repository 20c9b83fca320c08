// A queue of callers in which addresses take turns. So one address with many callers delays each other address by one turn.

export class WaitingLine<Caller> {
  /** The first address is next. */
  private readonly byAddress = new Map<string, Set<Caller>>();

  get isEmpty(): boolean {
    return this.byAddress.size === 0;
  }

  add(address: string, caller: Caller): void {
    this.byAddress.set(address, (this.byAddress.get(address) ?? new Set()).add(caller));
  }

  delete(address: string, caller: Caller): void {
    const callers = this.byAddress.get(address);
    if (callers?.delete(caller) === true && callers.size === 0) {
      this.byAddress.delete(address);
    }
  }

  /** Removes the next caller, and moves its address to the end. */
  take(): Caller | undefined {
    for (const [address, callers] of this.byAddress) {
      for (const caller of callers) {
        this.byAddress.delete(address);
        this.byAddress.set(address, callers);
        this.delete(address, caller);
        return caller;
      }
    }
    return undefined;
  }
}
