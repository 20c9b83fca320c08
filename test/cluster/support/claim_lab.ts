// Runs before each file of tests on real daemons, and claims a lab that no other file uses.
import { createServer } from 'node:net';
import { eventually } from './eventually.ts';
import { LABS, type LabSettings } from './labs.ts';
import { keepProxiesWeighed } from './weights.ts';

/** The process of the previous file may still be ending. */
const CLAIM_TIMEOUT_MS = 60_000;

/** The lock is an abstract socket, because the kernel frees that however this process ends. */
function claim(lab: LabSettings): Promise<boolean> {
  return new Promise((resolve) => {
    createServer()
      .once('error', () => resolve(false))
      .listen(`\0${lab.SKEIN_LAB}-lab-claim`, () => resolve(true))
      .unref();
  });
}

async function claimAny(): Promise<LabSettings | undefined> {
  for (const lab of LABS) {
    if (await claim(lab)) {
      return lab;
    }
  }
  return undefined;
}

const claimed = await eventually('a free lab', CLAIM_TIMEOUT_MS, claimAny);
Object.assign(process.env, claimed);
keepProxiesWeighed(claimed.SKEIN_LAB);
