// For tests: the facts of a node at which the doctor finds nothing.
import type { NodeFacts } from '../../shared/doctor/facts.ts';

const GIB = 1024 ** 3;

export function soundFacts(now: number, freeBytes = 50 * GIB): NodeFacts {
  return {
    beganAt: now,
    endedAt: now,
    disk: { bytes: 100 * GIB, freeBytes, inodes: 0, freeInodes: 0 },
    missingParts: [],
    certificates: [],
    silentPeers: [],
    networkProblems: [],
    networkNotes: [],
    isCutOff: false,
    missingImages: [],
  };
}
