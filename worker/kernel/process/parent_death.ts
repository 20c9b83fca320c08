// Ends a helper process together with the skeind that started it, even if skeind is killed.
import koffi from 'koffi';
import { kernelError } from '../../../shared/system_calls/errors.ts';

/** <linux/prctl.h> */
const PR_SET_PDEATHSIG = 1;
const SIGKILL = 9;

const prctl: (option: number, value: number) => number = koffi
  .load('libc.so.6')
  .func('int prctl(int option, unsigned long value)');

/** @param parent pid of skeind. If it has ended already, this process ends now. */
export function dieWithParent(parent: number): void {
  if (prctl(PR_SET_PDEATHSIG, SIGKILL) !== 0) {
    throw kernelError('prctl', koffi.errno(), 'the parent cannot be followed');
  }
  if (process.ppid !== parent) {
    process.kill(process.pid, 'SIGKILL');
  }
}
