// The labs that stand side by side, one for each file that runs at a time.
const { SKEIN_LAB = 'skein', SKEIN_LAB_SUBNET = '10.99.0' } = process.env;

/** Prefixes, because the names of interfaces are cut at their end. test/run.sh knows their form. */
const PREFIXES = ['', 'b-', 'c-', 'd-'];

export interface LabSettings {
  readonly SKEIN_LAB: string;
  readonly SKEIN_LAB_SUBNET: string;
}

export const LABS: readonly LabSettings[] = PREFIXES.map((prefix, index) => ({
  SKEIN_LAB: prefix + SKEIN_LAB,
  SKEIN_LAB_SUBNET: SKEIN_LAB_SUBNET.replace(/\d+$/, (last) => String(Number(last) + index)),
}));
