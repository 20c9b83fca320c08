// Translates the keys of a service that describe its process. Pure.
import type { ContainerSpec, FileReference, Ulimit } from '../../client/types.ts';
import type * as Compose from '../compose/project.ts';
import { type DataKind, type Labels, STACK_LABEL } from '../model.ts';
import { devicesOf } from './devices.ts';
import { isDomainLabel } from './domains.ts';
import { hookLabels } from './hooks.ts';
import type { Storage } from './mounts.ts';
import { asTemplate, defined, nanoseconds, type Subject } from './subject.ts';

export function containerOf(subject: Subject, storage: Storage): ContainerSpec {
  const { service, sources, key } = subject;
  const variables = Object.entries(service.environment ?? {});
  return {
    Image: sources.images.get(key)?.reference ?? '',
    ...commandOf(subject),
    ...defined({
      Labels: {
        ...Object.fromEntries(
          Object.entries(service.labels ?? {}).filter(([label]) => !isDomainLabel(label)),
        ),
        ...privilegeLabels(subject),
        ...hookLabels(subject),
        ...storage.labels,
        [STACK_LABEL]: sources.loaded.project.name,
      },
      Env: variables
        .flatMap(([name, value]) => (value === null ? [] : `${name}=${asTemplate(value)}`))
        .sort(),
      Hostname: service.hostname ?? (service.uts === 'host' ? '{{.Node.Hostname}}' : undefined),
      Dir: service.working_dir,
      User: service.user,
      Groups: service.group_add,
      Init: service.init,
      TTY: service.tty,
      OpenStdin: service.stdin_open,
      ReadOnly: service.read_only,
      StopSignal: service.stop_signal,
      StopGracePeriod: nanoseconds(service.stop_grace_period),
      Healthcheck: service.healthcheck && healthcheckOf(service.healthcheck),
      Hosts: service.extra_hosts?.map((line) => line.replace(/^([^=]*)=(.*)$/, '$2 $1')),
      DNSConfig: defined({ Nameservers: service.dns, Search: service.dns_search, Options: service.dns_opt }),
      Mounts: storage.mounts,
      Secrets: referencesOf(subject, 'secret'),
      Configs: [...referencesOf(subject, 'config'), ...storage.configs],
      Sysctls: service.domainname
        ? { 'kernel.domainname': service.domainname, ...service.sysctls }
        : service.sysctls,
      CapabilityAdd: service.cap_add?.map(capability),
      CapabilityDrop: service.cap_drop?.map(capability),
      Ulimits: ulimitsOf(service.ulimits),
      OomScoreAdj: service.oom_score_adj,
      Privileges: Object.assign(
        {},
        ...(service.security_opt ?? []).map((one, at) => securityOf(subject, one, at)),
      ),
    }),
  };
}

function commandOf({
  service: { entrypoint, command },
  refuse,
}: Subject): Pick<ContainerSpec, 'Command' | 'Args'> {
  if (entrypoint?.join('') !== '') {
    return { Command: entrypoint ?? [], Args: command ?? [] };
  }
  if (!command?.length) {
    refuse(['entrypoint'], 'an empty entrypoint needs a `command`');
  }
  return { Command: command ?? [] };
}

function healthcheckOf(check: Compose.Healthcheck) {
  return defined({
    Test: check.disable ? ['NONE'] : check.test,
    Interval: nanoseconds(check.interval),
    Timeout: nanoseconds(check.timeout),
    StartPeriod: nanoseconds(check.start_period),
    StartInterval: nanoseconds(check.start_interval),
    Retries: check.retries,
  });
}

function referencesOf({ service, sources }: Subject, kind: DataKind): readonly FileReference[] {
  return (service[`${kind}s`] ?? []).map(
    ({ source, target = source, uid = '0', gid = '0', mode = '0444' }) => ({
      File: {
        Name: kind === 'secret' ? target.replace(/^\/run\/secrets\//, '') : target,
        UID: uid,
        GID: gid,
        Mode: Number.parseInt(mode, 8),
      },
      [kind === 'secret' ? 'SecretName' : 'ConfigName']: sources.declared.names.get(`${kind} ${source}`),
    }),
  );
}

function capability(name: string): string {
  return name.toUpperCase().replace(/^(?!CAP_|ALL$)/, 'CAP_');
}

export function ulimitsOf(limits: Compose.Named<Compose.Ulimit> = {}): readonly Ulimit[] {
  return Object.entries(limits).map(([Name, limit]) =>
    typeof limit === 'number'
      ? { Name, Soft: limit, Hard: limit }
      : { Name, Soft: limit.soft, Hard: limit.hard },
  );
}

function privilegeLabels(subject: Subject): Labels {
  const { service, refuse } = subject;
  const namespace = (key: 'pid' | 'ipc') => {
    if (!/^(?:|host|private|shareable)$/.test(service[key] ?? '')) {
      refuse([key], 'a service has a namespace of its own, or that of its host');
    }
    return service[key] === 'host' ? 'host' : undefined;
  };
  if (!['runc', 'crun', 'nvidia'].includes(service.runtime ?? 'runc')) {
    refuse(['runtime'], 'services use the OCI runtime of their node');
  }
  const devices = devicesOf(subject);
  return defined({
    'skein.privileged': service.privileged ? 'true' : undefined,
    'skein.devices': (service.devices ?? devices[0]) === undefined ? undefined : devices.join(','),
    'skein.pid': namespace('pid'),
    'skein.ipc': namespace('ipc'),
    'skein.shm-size': service.shm_size,
  });
}

/** The path of the profile that an entry of `security_opt` names. */
export function seccompFile(option: string): string | undefined {
  return /^seccomp[:=](?!unconfined$|builtin$)(.+)/.exec(option)?.[1];
}

function securityOf({ sources, warn, refuse }: Subject, option: string, index: number): object {
  const profile = sources.profiles.get(seccompFile(option) ?? '');
  if (profile !== undefined) {
    return { Seccomp: { Mode: 'custom', Profile: profile.toString('base64') } };
  }
  switch (option.replace(':', '=').replace(/^label=.*/, 'label')) {
    case 'no-new-privileges':
    case 'no-new-privileges=true':
      return { NoNewPrivileges: true };
    case 'seccomp=unconfined':
      return { Seccomp: { Mode: 'unconfined' } };
    case 'apparmor=unconfined':
      return { AppArmor: { Mode: 'disabled' } };
    case 'no-new-privileges=false':
    case 'seccomp=builtin':
    case 'apparmor=docker-default':
      return {};
    case 'label':
      warn(['security_opt', index], 'ignored: skein sets no SELinux labels');
      return {};
    default:
      refuse(['security_opt', index], 'services take no-new-privileges, seccomp and apparmor=unconfined');
      return {};
  }
}
