// AppArmor on this host: whether it can confine containers, and which profile each container gets. The apparmor service
// unloads all profiles when it stops. So every start of a container checks the default profile, and loads it again.
import { access, readFile } from 'node:fs/promises';
import type { Clock } from '../../../shared/clock.ts';
import { errorMessage, type SkeinError } from '../../../shared/errors.ts';
import { hasErrno } from '../../../shared/system_calls/errors.ts';
import { childResult } from '../../kernel/process/child_result.ts';
import { spawnProcess } from '../../kernel/process/spawn.ts';
import type { DesiredContainer } from '../api.ts';
import { DEFAULT_PROFILE, defaultProfile, UNCONFINED } from './apparmor_profile.ts';
import { appArmorMissing, profileNotLoaded, runtimeFailed, runtimeMissing } from '../errors.ts';
import { findProgram } from './host_facts.ts';

const ENABLED = '/sys/module/apparmor/parameters/enabled';
const LOADED = '/sys/kernel/security/apparmor/profiles';
const OWN_PROFILE = '/proc/self/attr/current';
const ABI = 'abi/3.0';
/** The parser compiles the profile in 50 ms. A machine under full load may need a hundred times that. */
const PARSER_TIMEOUT_MS = 30_000;
/** A longer error message of the parser helps nobody. */
const MESSAGE_MAX_BYTES = 2_000;
/** Joins the names of stacked profiles (apparmor.d(5)). */
const STACKED = '//&';

export class AppArmor {
  private readonly clock: Clock;
  private loading: Promise<void> | undefined;
  private problem: string | undefined;
  private enabled = false;

  constructor(dependencies: { readonly clock: Clock }) {
    this.clock = dependencies.clock;
  }

  /** Loads the default profile. On a host without AppArmor, or without its parser, containers run unconfined. */
  async start(): Promise<void> {
    if (!(await read(ENABLED)).startsWith('Y')) {
      return;
    }
    try {
      await this.ensureDefault();
      this.enabled = true;
    } catch (error) {
      this.problem = errorMessage(error);
    }
  }

  /** Whether AppArmor confines containers. */
  get isOn(): boolean {
    return this.enabled;
  }

  /** Why AppArmor does not confine containers although the kernel has it. */
  get hindrance(): string | undefined {
    return this.problem;
  }

  /**
   * The profile to set. Undefined when AppArmor is off.
   * @throws SkeinError `apparmor-missing`, `apparmor-not-loaded`: the profile that the user named cannot be applied
   */
  async profileFor(desired: Pick<DesiredContainer, 'spec' | 'appArmorProfile'>): Promise<string | undefined> {
    const name =
      desired.spec.privileges?.appArmor?.mode === 'disabled' ? UNCONFINED : desired.appArmorProfile;
    if (!this.enabled) {
      if (name !== undefined && name !== UNCONFINED && name !== DEFAULT_PROFILE) {
        throw appArmorMissing(name, this.problem);
      }
      return undefined;
    }
    if (name === undefined || name === DEFAULT_PROFILE) {
      await this.ensureDefault();
    } else if (name !== UNCONFINED && !(await areLoaded(name))) {
      throw profileNotLoaded(name);
    }
    return name ?? DEFAULT_PROFILE;
  }

  private async ensureDefault(): Promise<void> {
    if (!(await areLoaded(DEFAULT_PROFILE))) {
      this.loading ??= this.load().finally(() => {
        this.loading = undefined;
      });
      await this.loading;
    }
  }

  private async load(): Promise<void> {
    const file = await findProgram('apparmor_parser');
    if (file === undefined) {
      throw runtimeMissing('apparmor_parser', 'apparmor');
    }
    const hasAbi = await access(`/etc/apparmor.d/${ABI}`).then(
      () => true,
      () => false,
    );
    const daemonProfile = (await read(OWN_PROFILE)).trim().replace(/ \(\w+\)$/, '') || UNCONFINED;
    const args = ['--replace', '--skip-cache'];
    const failed = (reason: string): SkeinError =>
      runtimeFailed(`${file} could not load the profile ${DEFAULT_PROFILE}`, reason);
    const { code, stderr } = await childResult(
      spawnProcess({ file, args, env: {}, writeTo: [0], readFrom: [2] }),
      {
        clock: this.clock,
        limitMs: PARSER_TIMEOUT_MS,
        late: () => failed(`it did not end within ${PARSER_TIMEOUT_MS} ms`),
      },
      {
        input: defaultProfile({ daemonProfile, abi: hasAbi ? ABI : undefined }),
        stdoutMaxBytes: 0,
        stderrMaxBytes: MESSAGE_MAX_BYTES,
      },
    );
    if (code !== 0) {
      throw failed(stderr);
    }
  }
}

/** @param name one profile, or several stacked ones */
async function areLoaded(name: string): Promise<boolean> {
  const loaded = new Set((await read(LOADED)).split('\n').map((line) => line.replace(/ \(\w+\)$/, '')));
  return name.split(STACKED).every((one) => loaded.has(one));
}

/** The file's text. Empty if the kernel has no such file. */
async function read(path: string): Promise<string> {
  try {
    return await readFile(path, 'utf8');
  } catch (error) {
    if (hasErrno(error, 'ENOENT', 'EINVAL', 'EACCES')) {
      return '';
    }
    throw error;
  }
}
