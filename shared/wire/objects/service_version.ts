// Codec of the versions that a service remembers.
import type { ServiceVersion } from '../../model/service.ts';
import { decodeEndpointSpec, encodeEndpointSpec } from './endpoint.ts';
import { decodeTime, encodeTime, integer, required } from '../fields.ts';
import type { ServiceVersion__Output } from '../generated/skein/v1/ServiceVersion.ts';
import type { Encoded } from '../schema.ts';
import { decodeTaskSpec, encodeTaskSpec } from './task_spec.ts';

export function encodeServiceVersion({
  number,
  createdAt,
  task,
  endpoint,
}: ServiceVersion): Encoded<ServiceVersion__Output> {
  return {
    number,
    createdAtUs: encodeTime(createdAt),
    task: encodeTaskSpec(task),
    endpoint: endpoint && encodeEndpointSpec(endpoint),
  };
}

export function decodeServiceVersion(wire: ServiceVersion__Output): ServiceVersion {
  return {
    number: integer(wire.number, 'ServiceVersion.number'),
    createdAt: decodeTime(wire.createdAtUs, 'ServiceVersion.created_at'),
    task: decodeTaskSpec(required(wire.task, 'ServiceVersion.task')),
    ...(wire.endpoint && { endpoint: decodeEndpointSpec(wire.endpoint) }),
  };
}
