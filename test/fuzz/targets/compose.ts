// Compose files and env files. They are read from memory, so a damaged path reaches no file of the machine.
import { CliError } from '../../../cli/errors.ts';
import { printProject } from '../../../cli/stack/compose/print.ts';
import { SkeinError } from '../../../shared/errors.ts';
import { load, type Texts, web } from '../../compose/memory_disk.ts';
import type { FuzzTarget } from '../target.ts';

const FILES = [
  web('ports: ["127.0.0.1:1-2:3-4/udp", {target: 5}]', 'volumes: ["./a:/a:ro"]', `command: a "b \${C:-$$d}"`),
  `x-a: &a {mem_limit: 1g, labels: [a=b]}\n${web('<<: *a')}---\n${web('labels: !reset', 'dns: !override [', 'a]')}`,
  `include: [base.yaml]\n${web('extends: {file: base.yaml, service: web}', 'secrets: [a]')}secrets: {a: {file: a}}`,
];
const MODEL = {
  services: {
    web: {
      build: { args: ['A'] },
      depends_on: ['db'],
      extra_hosts: { a: ['::1'] },
      ulimits: { a: { soft: 1, hard: 2 } },
    },
    db: {
      image: 'a',
      networks: { a: null },
      volumes: [{ type: 'bind', source: '.', target: '/a' }],
      deploy: { replicas: 1 },
    },
  },
  networks: { a: { external: { name: 'b' } } },
};
const ENV_FILE = `# note\nexport A=a # b\nB="c\\n$A"\nC='d'\nD=\${B:+\${E-f}}\nE\n`;

async function run(files: Texts): Promise<void> {
  try {
    printProject((await load(files)).project, 'yaml');
  } catch (error) {
    throw error instanceof CliError ? new SkeinError('invalid', 'REFUSED', error.message) : error;
  }
}

export function composeTargets(): readonly FuzzTarget[] {
  return [
    {
      name: 'compose file',
      form: 'text',
      seeds: () => FILES.map((text) => Buffer.from(text)),
      run: (input) => run({ 'compose.yaml': input, 'base.yaml': web('user: a') }),
    },
    {
      name: 'compose values',
      form: 'json',
      seeds: () => [Buffer.from(`\n${JSON.stringify(MODEL)}`)],
      run: (input) => run({ 'compose.yaml': JSON.stringify(MODEL), 'compose.override.yaml': input }),
    },
    {
      name: 'compose env file',
      form: 'text',
      seeds: () => [Buffer.from(ENV_FILE)],
      run: (input) => run({ 'compose.yaml': web('env_file: .env', 'user: $D'), '.env': input }),
    },
  ];
}
