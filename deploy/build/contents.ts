// Prints what the files of a release contain beside skein's own code: Node.js and each library, with version and licence.
//   node contents.js COMMIT
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { alignColumns } from '../../cli/format/table.ts';
import { DIST } from './script_bundle.ts';

interface Locked {
  readonly version: string;
  readonly license?: string;
  readonly dev?: boolean;
  readonly os?: readonly string[];
  readonly cpu?: readonly string[];
}

const PROCESSORS = ['x64', 'arm64'];

const read = (path: string) => readFileSync(join(DIST, '..', path), 'utf8');

/** They count as tools of development, because the build bundles them into the web page. */
const ofWebPage: readonly string[] =
  read('dist/ui/licenses.txt').match(/(?<=^==> ).+(?=\/LICENSE <==$)/gm) ?? [];

function isShipped(name: string, { dev = false, os = ['linux'], cpu = PROCESSORS }: Locked): boolean {
  const runsOnHosts = os.includes('linux') && cpu.some((processor) => PROCESSORS.includes(processor));
  return ofWebPage.includes(name) || (!dev && runsOnHosts);
}

function libraryRows(): readonly string[] {
  const packages: Readonly<Record<string, Locked>> = JSON.parse(read('package-lock.json')).packages;
  const rows = new Set<string>();
  for (const [path, locked] of Object.entries(packages)) {
    const name = path.split('node_modules/').at(-1) ?? '';
    if (name === '' || !isShipped(name, locked)) {
      continue;
    }
    if (locked.license === undefined) {
      throw new Error(`package-lock.json names no licence of ${name}`);
    }
    rows.add(`${name}\t${locked.version}\t${locked.license}`);
  }
  return [...rows].sort();
}

const { version, license } = JSON.parse(read('package.json'));
const nodeArchives = read('deploy/node.sha256');
const nodeVersion = /node-v([\d.]+)-/.exec(nodeArchives)?.[1];
const table = alignColumns([
  'NAME\tVERSION\tLICENCE',
  `skein\t${version}\t${license}`,
  `Node.js\t${nodeVersion}\tMIT, and those in /usr/share/doc/skein/copyright.node`,
  ...libraryRows(),
]);
process.stdout.write(
  `skein ${version}, built from commit ${process.argv[2]}\n\n${table}\nNode.js is from these archives of nodejs.org:\n${nodeArchives}`,
);
