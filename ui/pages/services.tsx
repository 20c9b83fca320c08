// The list of all services, and the same by stack.
import type { ServiceSummary } from '../../shared/api/overview.ts';
import { href } from '../live/route.ts';
import { useWorld } from '../live/world.ts';
import { byName, groupBy } from '../model/cluster.ts';
import { isJob, serviceHealth } from '../model/states.ts';
import { contains, count } from '../model/words.ts';
import { CommandLine } from '../parts/command_line.tsx';
import { useFilter } from '../parts/filter.tsx';
import { Findings } from '../parts/findings.tsx';
import { Empty, Heading, Section, Table } from '../parts/layout.tsx';
import { ServiceLink, Status } from '../parts/marks.tsx';
import { cpuOf, memoryOf } from '../parts/usage.tsx';
import { BackupMark } from '../parts/backups.tsx';
import { MirrorMark } from '../parts/mirrors.tsx';

function useServices() {
  const { cluster, faults } = useWorld();
  const { text, faultsOnly, controls } = useFilter('Filter by name or image');
  const services = byName(cluster.services.values()).filter(
    (service) =>
      contains(`${service.Name} ${service.Stack} ${service.Image}`, text) &&
      (!faultsOnly || faults.has(service.ID)),
  );
  return { services, controls };
}

export function ServicesPage() {
  const { services, controls } = useServices();
  return (
    <>
      <Heading title="Services">{controls}</Heading>
      <div class="card">
        <ServiceTable services={services} />
      </div>
      <CommandLine words="service ls" />
    </>
  );
}

export function StacksPage() {
  const { services, controls } = useServices();
  const { reading, rights } = useWorld();
  const stacks = [...groupBy(services, ({ Stack }) => Stack)].filter(([name]) => name !== '');
  return (
    <>
      <Heading title="Stacks">{controls}</Heading>
      <Findings findings={reading.Findings.filter(({ Subject }) => Subject.Kind === 'stack')} />
      {stacks.map(([name, members]) => (
        <Section
          key={name}
          title={name}
          beside={
            <>
              <span class="muted">{count(members.length, 'service')}</span>
              <a class="button" aria-label={`History of ${name}`} href={href('stack-history', name)}>
                History
              </a>
              {rights.readsLogs(name) && (
                <a class="button" aria-label={`Logs of ${name}`} href={href('stack-logs', name)}>
                  Logs
                </a>
              )}
            </>
          }
        >
          <ServiceTable services={members} />
        </Section>
      ))}
      {stacks.length === 0 && <Empty>No stack to show. A stack is the services of one Compose file.</Empty>}
      <CommandLine words="stack ls" />
    </>
  );
}

function ServiceTable({ services }: { readonly services: readonly ServiceSummary[] }) {
  const { cluster, figures, faults } = useWorld();
  return (
    <div class="services">
      <Table
        rows={services}
        empty="No service to show."
        columns={[
          [
            'Service',
            ({ ID, Mode }) => (
              <>
                <ServiceLink id={ID} /> {Mode !== 'replicated' && <span class="tag extra">{Mode}</span>}
              </>
            ),
          ],
          [
            'State',
            (service) => (
              <>
                <Status health={serviceHealth(cluster, service, faults.get(service.ID))} />
                <BackupMark service={service} />
                <MirrorMark service={service} />
              </>
            ),
          ],
          [
            'Replicas',
            (service) =>
              isJob(service) ? `${service.Completed} done` : `${service.Running} of ${service.Wanted}`,
          ],
          ['Image', ({ Image }) => Image, 'extra'],
          ['Ports', ({ Ports }) => Ports.map(({ Published }) => Published || 'any').join(', '), 'extra'],
          ['CPU', ({ ID }) => cpuOf(figures.services.get(ID)), 'figure'],
          ['Memory', ({ ID }) => memoryOf(figures.services.get(ID)), 'figure'],
        ]}
      />
    </div>
  );
}
