// Reads objects by their ids: the first ones singly, and all further ones from one list.

/** In a large cluster, a list takes about as long as so many single requests. */
const ASKED_SINGLY = 50;

export class ManyById<T extends { readonly ID: string }> {
  private readonly one: (id: string) => Promise<T>;
  private readonly all: () => Promise<readonly T[]>;
  private asked = 0;
  private listed: Promise<ReadonlyMap<string, T>> | undefined;

  constructor(one: (id: string) => Promise<T>, all: () => Promise<readonly T[]>) {
    this.one = one;
    this.all = all;
  }

  /** An object that is newer than the list is asked for singly. */
  async get(id: string): Promise<T> {
    this.asked += 1;
    if (this.asked > ASKED_SINGLY) {
      this.listed ??= this.all().then((objects) => new Map(objects.map((object) => [object.ID, object])));
    }
    return (await this.listed)?.get(id) ?? this.one(id);
  }
}
