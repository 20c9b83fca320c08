// What a run leaves for a person to read: each step, each typed command, and each complaint of a judge.
import { appendFileSync } from 'node:fs';

export type Judge = 'visitor' | 'truth' | 'restore' | 'advice' | 'twin' | 'operator';

export class Transcript {
  readonly complaints: string[] = [];
  private readonly file: string;

  constructor(file: string) {
    this.file = file;
  }

  /** With the time of day in UTC, as in the daemons' logs. */
  note(text: string): void {
    const time = new Date().toISOString().slice(11, 19);
    appendFileSync(this.file, `${time}  ${text.trimEnd().replaceAll('\n', '\n              ')}\n`);
  }

  /** The run goes on, and fails at its end. So one run can find several faults. */
  complain(judge: Judge, text: string): void {
    const complaint = `the ${judge}: ${text}`;
    this.complaints.push(complaint);
    this.note(`FAULT, says ${complaint}`);
  }
}
