// Finds services whose updates drop requests behind Traefik. By default Traefik sends to the addresses of tasks, and reads
// them only every 15 s. A label makes it send to the service's virtual IP, which follows at once. Pure.
import type { Service } from '../model/service.ts';
import { shellWord } from '../text.ts';
import type { Finding } from './finding.ts';

export function checkTraefik({ spec }: Service): readonly Finding[] {
  // Traefik reads its labels in any case.
  const labels = Object.entries(spec.labels).map(([key, value]) => `${key}=${value}`.toLowerCase());
  const has = (pattern: RegExp): boolean => labels.some((label) => pattern.test(label));
  const isRouted =
    has(/^traefik\.(http|tcp|udp)\.(routers|services)\./) && !has(/^traefik\.enable=(false|f|0)$/);
  const hasChosen = has(/^traefik\.(swarm|docker)\.lbswarm=/);
  // Sticky sessions need the addresses of tasks, and dnsrr has no virtual IP.
  const needsTasks = has(/^traefik\.[^=]*\.sticky\b[^=]*=(?!false$)/) || spec.endpoint?.mode === 'dnsrr';
  const isDashboard = has(/^traefik\.[^=]*\.service=api@internal$/);
  if (!isRouted || hasChosen || needsTasks || isDashboard) {
    return [];
  }
  // Traefik refuses a service that has labels of both kinds.
  const label = `traefik.${has(/^traefik\.docker\./) ? 'docker' : 'swarm'}.lbswarm=true`;
  return [
    {
      kind: 'traefik-drops',
      severity: 'note',
      check: 'services',
      node: '',
      subject: { kind: 'service', name: spec.name },
      problem: `Updates of ${spec.name} drop requests, because Traefik sends to stopped replicas for up to 15 s. Add this label, in the stack file too.`,
      command: `skein service update --label-add ${label} ${shellWord(spec.name)}`,
    },
  ];
}
