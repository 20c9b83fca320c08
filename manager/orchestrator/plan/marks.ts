// A mark is a named test of one slot's facts. A plan tests the slots that it reads. The census keeps the results of the
// same tests for all other slots. So a rule that counts slots is written once, for small and large services. Pure.

export type Marks<Mark extends string, Facts> = Readonly<Record<Mark, (facts: Facts) => boolean>>;

/** The slots of a service, as one plan knows them. */
export class MarkedSlots<Mark extends string, Facts> {
  private readonly marks: Marks<Mark, Facts>;
  private readonly facts: readonly Facts[];
  private readonly unseen: (mark: Mark) => number;

  /** @param unseen counts the slots that the plan does not read */
  constructor(marks: Marks<Mark, Facts>, facts: readonly Facts[], unseen: (mark: NoInfer<Mark>) => number) {
    this.marks = marks;
    this.facts = facts;
    this.unseen = unseen;
  }

  /** Only these can get a step. `slot_choice.ts` decides which slots of a large service a plan reads. */
  seen(mark: Mark): Facts[] {
    return this.facts.filter(this.marks[mark]);
  }

  /** In the whole service. */
  count(mark: Mark): number {
    return this.seen(mark).length + this.unseen(mark);
  }
}
