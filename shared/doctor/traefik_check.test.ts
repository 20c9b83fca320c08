import { expect, it } from 'vitest';
import type { ServiceSpec } from '../model/service.ts';
import { service, serviceSpec } from '../../test/support/objects.ts';
import { checkTraefik } from './traefik_check.ts';

const ROUTED = { 'traefik.http.services.web.loadBalancer.server.port': '80' };
const advice = (spec: Partial<ServiceSpec>) =>
  checkTraefik(service({ id: 'web', spec: serviceSpec({ name: 'web', ...spec }) })).map(
    ({ command }) => command,
  );

it.each([
  ['swarm', ROUTED],
  ['docker', { ...ROUTED, 'traefik.docker.network': 'front' }],
])('advises traefik.%s.lbswarm for %j', (kind, labels) => {
  expect(advice({ labels })).toEqual([`skein service update --label-add traefik.${kind}.lbswarm=true web`]);
});

it.each([
  ['traefik.swarm.LBSwarm', 'true'],
  ['traefik.swarm.lbswarm', 'false'],
  ['traefik.docker.lbswarm', 'true'],
  ['traefik.enable', 'False'],
  ['traefik.http.services.web.loadbalancer.sticky.cookie', 'true'],
  ['traefik.http.routers.board.service', 'api@internal'],
])('advises nothing beside %s=%s', (key, value) => {
  expect(advice({ labels: { ...ROUTED, [key]: value } })).toEqual([]);
});

it('advises nothing without a route or without a virtual IP', () => {
  expect(advice({})).toEqual([]);
  expect(advice({ labels: ROUTED, endpoint: { mode: 'dnsrr', ports: [] } })).toEqual([]);
});
