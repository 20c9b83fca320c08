import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { parseProcesses, psOptions } from './process_list.ts';

const TABLE = `UID          PID    PPID  C STIME TTY          TIME CMD
root           7       1  0 12:00 ?        00:00:00 sh -c  sleep 5
root           8       1  0 12:00 ?        00:00:00 other
web            9       7  0 12:00 ?        00:00:00 sleep 5
`;

describe('the table of ps', () => {
  it('shows the processes of the container alone, with whole command lines', () => {
    expect(parseProcesses(TABLE, new Set([7, 9]))).toEqual({
      titles: ['UID', 'PID', 'PPID', 'C', 'STIME', 'TTY', 'TIME', 'CMD'],
      processes: [
        ['root', '7', '1', '0', '12:00', '?', '00:00:00', 'sh -c sleep 5'],
        ['web', '9', '7', '0', '12:00', '?', '00:00:00', 'sleep 5'],
      ],
    });
  });

  it('shows threads below their process', () => {
    const threads = 'PID LWP CMD\n7 - a\n- 7 -\n8 - b\n- 8 -\n';
    expect(parseProcesses(threads, new Set([7])).processes).toEqual([
      ['7', '-', 'a'],
      ['-', '7', '-'],
    ]);
  });

  it('without process ids is refused', () => {
    expect(() => parseProcesses('CMD\nsh\n', new Set([7]))).toThrow("Couldn't find PID field");
  });

  it('never has another number of columns than titles', async () => {
    const cell = fc.stringMatching(/^[!-~]{1,5}$/);
    await fc.assert(
      fc.property(
        fc.array(cell, { maxLength: 4 }),
        fc.array(fc.array(cell, { minLength: 1 })),
        (titles, rows) => {
          const text = [['PID', ...titles], ...rows.map((row) => ['7', ...row])]
            .map((row) => row.join('  '))
            .join('\n');
          const { processes } = parseProcesses(text, new Set([7]));
          expect(processes).toHaveLength(rows.length);
          expect(processes.every((row) => row.length <= titles.length + 1)).toBe(true);
        },
      ),
      { seed: 5 },
    );
  });
});

describe('the options of ps', () => {
  it.each([
    ['', ['-ef']],
    ['aux', ['aux']],
    [' -o  pid,cmd ', ['-o', 'pid,cmd']],
    ['-o pid=PID -o cmd', ['-o', 'pid=PID', '-o', 'cmd']],
  ])('"%s"', (text, words) => {
    expect(psOptions(text)).toEqual(words);
  });

  it.each(['-o ppid=PID', '-o cmd,ppid=PID', '-oppid=PIDS'])('%s is refused', (text) => {
    expect(() => psOptions(text)).toThrow('is not allowed');
  });
});
