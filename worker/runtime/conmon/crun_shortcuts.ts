// Saves three of crun's steps for each container: compiling its system call filter, and the processes of `crun start` and
// `crun delete`. All use files in crun's state directory. Where a file is not as expected, crun does the step itself.
import { constants } from 'node:fs';
import { open, readFile, stat, unlink } from 'node:fs/promises';
import { join } from 'node:path';
import { BoundedMap } from '../../../shared/bounded_map.ts';
import { writeLongJson } from '../../../shared/long_json.ts';
import { removeTree } from '../../kernel/remove_tree.ts';
import type { OciSpec } from '../spec/oci_spec.ts';
import { shortestFilter } from './filter_tree.ts';

/** crun(1): a compiled filter in base 64, which stands for the rules of the config. */
const FILTER_ANNOTATION = 'run.oci.seccomp_bpf_data';
/** A filter depends on the profile and the capabilities. A node has a handful, of 20 kB each with their rules. */
const FILTERS_MAX = 32;

const ruleTexts = new WeakMap<object, string>();

export class CrunShortcuts {
  private readonly stateRoot: string;
  /** What crun compiled, by the text of the rules. */
  private readonly filters = new BoundedMap<string, string>(FILTERS_MAX);
  /** Containers without hooks. The others need crun, because it runs their hooks. */
  private readonly hookless = new Map<string, 'created' | 'started'>();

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
    if (config.hooks === undefined) {
      this.hookless.set(id, 'created');
    }
    return created;
  }

  /**
   * A created container waits for one byte on a named pipe. crun takes it for running once the pipe's name is gone.
   * @returns false if `crun start` must do it
   */
  async start(id: string): Promise<boolean> {
    if (this.hookless.get(id) !== 'created') {
      return false;
    }
    this.hookless.set(id, 'started');
    const path = join(this.stateRoot, id, 'exec.fifo');
    const pipe = await open(path, constants.O_WRONLY | constants.O_NONBLOCK).catch(() => undefined);
    if (pipe === undefined) {
      return false;
    }
    try {
      await unlink(path);
      await pipe.write(new Uint8Array(1));
    } finally {
      await pipe.close();
    }
    return true;
  }

  /**
   * Without a cgroup, only its directory is left of a container.
   * @returns false if `crun delete` must do it
   */
  async delete(id: string, hasNoCgroup: boolean): Promise<boolean> {
    const isSimple = this.hookless.delete(id) && hasNoCgroup;
    if (isSimple) {
      await removeTree(join(this.stateRoot, id));
    }
    return isSimple;
  }

  /** The container's program does not run yet, so it cannot have changed the file. */
  private async learnFilter(id: string, rules: string): Promise<void> {
    const path = join(this.stateRoot, id, 'seccomp.bpf');
    const { nlink, size } = await stat(path);
    // A second name is in the cache that later builds of crun keep themselves.
    if (nlink === 1 && size > 0) {
      this.filters.set(rules, shortestFilter(await readFile(path)).toString('base64'));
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
  const text = ruleTexts.get(linux.seccomp) ?? writeLongJson(linux.seccomp);
  ruleTexts.set(linux.seccomp, text);
  return text;
}
