// The domains of all services, and the nodes that answer for them.
import { useWorld } from '../live/world.ts';
import { CommandLine } from '../parts/command_line.tsx';
import { DomainSection } from '../parts/domains.tsx';
import { Findings } from '../parts/findings.tsx';
import { Heading, Section, Table } from '../parts/layout.tsx';
import { NodeLink, Status } from '../parts/marks.tsx';

const TONES = { serving: 'good', starting: 'busy', failed: 'bad', down: 'bad' } as const;

export function DomainsPage() {
  const { cluster, reading } = useWorld();
  const { domains } = cluster;
  const findings = reading.Findings.filter(
    ({ Check, Subject }) => Check === 'domains' || Subject.Kind === 'domain',
  );
  return (
    <>
      <Heading title="Domains" />
      <Findings findings={findings} />
      <DomainSection title="Routes" domains={domains.Domains} />
      <Section title="Entry nodes">
        <Table
          rows={domains.Nodes}
          empty="No node answers for domains."
          columns={[
            ['Node', ({ ID }) => <NodeLink id={ID} />],
            ['Address', ({ Address }) => Address],
            ['State', ({ State }) => <Status health={{ tone: TONES[State], word: State }} />],
          ]}
        />
      </Section>
      <CommandLine words="domain ls" />
    </>
  );
}
