// Turns a step of a plan into the body of its call: with ids, and with what must stay as it is stored. Pure.
import { ALL_ADDRESSES, addressesOf, withAddresses } from '../../../shared/api/port_address.ts';
import { FILES_IMAGE_LABEL, FILES_LABEL } from '../../../shared/api/shipped_files.ts';
import type { Mount, Service, ServiceSpec } from '../../client/types.ts';
import {
  type ClusterState,
  DATA_KINDS,
  IMAGE_ID_LABEL,
  isJob,
  isStopped,
  mountsOf,
  volumeLabels,
  withVolumeLabels,
} from '../model.ts';
import { isEquivalent } from './difference.ts';
import type { Step } from './step.ts';

/** By kind and name, as in `secret shop_key`. For `files`, the image that carries them. */
export type Ids = ReadonlyMap<string, string>;

export function idsIn({ data, services }: ClusterState): Map<string, string> {
  const carried = services.flatMap(({ Spec }) => mountsOf(Spec)).map(volumeLabels);
  return new Map<string, string>([
    ...DATA_KINDS.flatMap((kind) => data[kind].map(({ ID, Spec }) => [`${kind} ${Spec.Name}`, ID] as const)),
    ...carried.flatMap(({ [FILES_LABEL]: name, [FILES_IMAGE_LABEL]: image }) =>
      image ? [[`files ${name}`, image] as const] : [],
    ),
  ]);
}

/** A secret or config without an id is left out, so that a spec can be tried before they exist. */
export function requestOf({ action, spec, stored }: Step, ids: Ids): ServiceSpec {
  const before = action === 'replace' ? undefined : stored?.Spec;
  const { Secrets = [], Configs = [] } = spec.TaskTemplate.ContainerSpec;
  const ContainerSpec = {
    ...spec.TaskTemplate.ContainerSpec,
    Secrets: Secrets.map((one) => ({ ...one, SecretID: ids.get(`secret ${one.SecretName}`) ?? '' })).filter(
      (one) => one.SecretID,
    ),
    Configs: Configs.map((one) => ({ ...one, ConfigID: ids.get(`config ${one.ConfigName}`) ?? '' })).filter(
      (one) => one.ConfigID,
    ),
    Mounts: mountsOf(spec).map((mount) => withCarrier(mount, ids)),
  };
  // The managers replace tasks for any difference, also in the order of a list.
  const stable = <T>(old: T | undefined, next: T, sent = next) =>
    old !== undefined && isEquivalent(old, next) ? old : sent;
  const { Runtime: _, ...task } = stable(before?.TaskTemplate, spec.TaskTemplate, {
    ...spec.TaskTemplate,
    ContainerSpec,
  });
  const endpoint = stable(before?.EndpointSpec, spec.EndpointSpec);
  // The managers keep the address of a port unless they are told otherwise.
  const wasBound = before?.EndpointSpec?.Ports?.some(({ Name }) => addressesOf(Name));
  const Ports = (endpoint?.Ports ?? []).map((port) =>
    wasBound && !addressesOf(port.Name)
      ? { ...port, Name: withAddresses(port.Name ?? '', [ALL_ADDRESSES]) }
      : port,
  );
  // Any update runs a job again, except the one that starts it.
  const isForced = action === 'retry' && (!isJob(spec) || (before !== undefined && isStopped(before)));
  return {
    ...spec,
    TaskTemplate: { ...task, ForceUpdate: (before?.TaskTemplate.ForceUpdate ?? 0) + Number(isForced) },
    EndpointSpec: { ...endpoint, Ports },
  };
}

/** True if the daemon must look up the image's name again, because it means another image now. */
export function hasNewImage(spec: ServiceSpec, stored: Service): boolean {
  return spec.Labels?.[IMAGE_ID_LABEL] !== stored.Spec.Labels?.[IMAGE_ID_LABEL];
}

function withCarrier(mount: Mount, ids: Ids): Mount {
  const labels = volumeLabels(mount);
  const image = ids.get(`files ${labels[FILES_LABEL]}`);
  return image === undefined ? mount : withVolumeLabels(mount, { [FILES_IMAGE_LABEL]: image });
}
