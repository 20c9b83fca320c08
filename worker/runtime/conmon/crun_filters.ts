// Saves crun from compiling the same system call filter for each container, which takes a third of its time. This reads the
// compiled filter in crun's state directory, and changes nothing there. Without that file, crun compiles each time.
import { readFile, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { BoundedMap } from '../../../shared/bounded_map.ts';
import { writeLongJson } from '../../../shared/long_json.ts';
import { memo } from '../../../shared/memo.ts';
import type { OciSpec } from '../spec/oci_spec.ts';

/** crun(1): a compiled filter in base 64, which stands for the rules of the config. */
const FILTER_ANNOTATION = 'run.oci.seccomp_bpf_data';
/** A filter depends on the profile and the capabilities. A node has a handful, of 20 kB each with their rules. */
const FILTERS_MAX = 32;

const textOf = memo((rules: object) => writeLongJson(rules));

export class CrunFilters {
  private readonly stateRoot: string;
  /** What crun compiled, by the text of the rules. */
  private readonly filters = new BoundedMap<string, string>(FILTERS_MAX);

  constructor({ stateRoot }: { readonly stateRoot: string }) {
    this.stateRoot = stateRoot;
  }

  /** @param create has crun create the container with the config that it is given */
  async create<T>(id: string, config: OciSpec, create: (config: OciSpec) => Promise<T>): Promise<T> {
    const rules = sharedRules(config);
    const filter = rules === undefined ? undefined : this.filters.get(rules);
    const created = await create(filter === undefined ? config : withFilter(config, filter));
    if (rules !== undefined && filter === undefined) {
      await this.learnFilter(id, rules).catch(() => undefined);
    }
    return created;
  }

  /** The container's program does not run yet, so it cannot have changed the file. */
  private async learnFilter(id: string, rules: string): Promise<void> {
    const path = join(this.stateRoot, id, 'seccomp.bpf');
    const { nlink, size } = await stat(path);
    // A second name is in the cache that later builds of crun keep themselves.
    if (nlink === 1 && size > 0) {
      this.filters.set(rules, await readFile(path, 'base64'));
    }
  }
}

/** The rules are two thirds of a config, so they are left out. A crun that ignored the filter would allow no call at all. */
function withFilter(config: OciSpec, filter: string): OciSpec {
  const seccomp = { ...config.linux.seccomp, defaultAction: 'SCMP_ACT_ERRNO', syscalls: [] } as const;
  return { ...config, annotations: { [FILTER_ANNOTATION]: filter }, linux: { ...config.linux, seccomp } };
}

/** Undefined for a container with annotations, because they can change or replace its filter. */
function sharedRules({ annotations, linux }: OciSpec): string | undefined {
  if (linux.seccomp === undefined || Object.keys(annotations).length > 0) {
    return undefined;
  }
  return textOf(linux.seccomp);
}
