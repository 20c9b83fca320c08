// Finds the service or node that a query names, and says which moments belong beside its curves. It may be gone. Pure.
import { type HistoryMoment, type HistoryQuery, isMark } from '../../../shared/api/history.ts';
import { STACK_LABEL } from '../../../shared/model/dependency.ts';
import type { ReadView } from '../../store/api.ts';
import { badHistoryQuery } from './errors.ts';
import { nodeSeries, serviceSeries } from './points.ts';

export interface Subject {
  readonly noun: 'service' | 'node';
  readonly name: string;
  readonly exists: boolean;
  readonly series: string;
  shows(moment: HistoryMoment): boolean;
}

/** Undefined when the query is about the whole cluster. @throws SkeinError `bad-history-query` */
export function subjectOf(view: ReadView, { service = '', node = '' }: HistoryQuery): Subject | undefined {
  if (service !== '' && node !== '') {
    throw badHistoryQuery('name a service or a node, not both');
  }
  if (service !== '') {
    return serviceSubject(view, service);
  }
  return node === '' ? undefined : nodeSubject(view, node);
}

function serviceSubject(view: ReadView, reference: string): Subject {
  const service = view.get('service', reference) ?? view.byName('service', reference)[0];
  const name = service?.spec.name ?? reference;
  const stack = service?.spec.labels[STACK_LABEL];
  return {
    noun: 'service',
    name,
    exists: service !== undefined,
    series: serviceSeries(name),
    shows: ({ Kind, ID, Service, Stack }) => {
      if (Service === undefined && Stack === undefined) {
        // A lost node or a full disk may explain any curve.
        return Kind === 'alert' || ID === service?.id;
      }
      return Service === undefined ? Stack === stack : Service === name;
    },
  };
}

/** Any deploy may change what a node uses, so a node has all marks. */
function nodeSubject(view: ReadView, reference: string): Subject {
  const named = view.byName('node', reference);
  if (named.length > 1) {
    throw badHistoryQuery(
      `${named.length} nodes have the name ${reference}: take an id from \`skein node ls\``,
    );
  }
  const node = view.get('node', reference) ?? named[0];
  const id = node?.id ?? reference;
  return {
    noun: 'node',
    name: reference,
    exists: node !== undefined,
    series: nodeSeries(id),
    shows: (moment) => moment.ID === id || isMark(moment),
  };
}
