// Prints figures that tests measured. No test judges them.

export function measured(what: string, milliseconds: number): void {
  process.stderr.write(`measured: ${what}: ${Math.round(milliseconds)} ms\n`);
}
