// Forbids core dumps of this process, because skeind has keys and secrets of tasks in its memory. Programs that skeind starts
// can dump core again.
import koffi from 'koffi';
import { kernelError } from '../../../shared/system_calls/errors.ts';

/** <linux/prctl.h> */

const PR_SET_DUMPABLE = 4;

const prctl: (option: number, value: number) => number = koffi
  .load('libc.so.6')
  .func('int prctl(int option, unsigned long value)');

export function forbidCoreDumps(): void {
  if (prctl(PR_SET_DUMPABLE, 0) !== 0) {
    throw kernelError('prctl', koffi.errno(), 'core dumps cannot be turned off');
  }
}
