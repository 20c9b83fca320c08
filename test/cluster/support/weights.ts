// The kernel shares the processors among sessions, and those of the daemons and the tests weigh ten times as much as others
// (deploy/lab-common.sh). HAProxy and Chromium begin sessions of their own, and would starve. Under systemd, HAProxy has
// the weight of skeind.
import { globSync } from 'node:fs';
import { readFile, writeFile } from 'node:fs/promises';

const NICE = '-10';
const LOOK_MS = 1_000;

/** Does nothing without root, or on a kernel without autogroups. */
export function weighSession(pid: number): Promise<void> {
  return writeFile(`/proc/${pid}/autogroup`, NICE).catch(() => undefined);
}

/** skeind may start a proxy at any time. This ends with the process. */
export function keepProxiesWeighed(labName: string): void {
  const weigh = (file: string) =>
    readFile(file, 'utf8').then(
      (pid) => weighSession(Number(pid)),
      () => undefined,
    );
  const look = () => Promise.all(globSync(`/run/${labName}-lab/h*/proxy/haproxy.pid`).map(weigh));
  setInterval(look, LOOK_MS).unref();
}
