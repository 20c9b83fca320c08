// The projects of the build bench. They bring their dependencies along, so no network is measured.
import { mkdirSync, writeFileSync } from 'node:fs';
import { mkdir, rm, writeFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { run } from '../support/contender.ts';

export const BASE = 'skein-bench-debian:1';
const SOURCE_FILES = 200;
const PACKAGES = 10;
const FILES_OF_PACKAGE = 100;
const PARTS = ['api', 'jobs', 'mail', 'admin'];

type Files = Readonly<Record<string, string>>;

const NODE = `FROM ${BASE}
ENV NODE_ENV=production
WORKDIR /app
COPY package.json ./
COPY vendor vendor
RUN npm install --offline --no-audit --no-fund --no-update-notifier
COPY src src
RUN node src/m0.js
EXPOSE 8080
CMD ["node", "src/m0.js"]`;

const PYTHON = `FROM ${BASE}
ENV PYTHONPATH=/app/lib
WORKDIR /app
COPY requirements.txt ./
RUN pip install --no-index --find-links /usr/share/python-wheels --target lib -r requirements.txt
COPY src src
RUN python3 -m compileall -q src
EXPOSE 8080
CMD ["python3", "src/m0.py"]`;

const STAGES = [
  ...PARTS.map((part) => `FROM ${BASE} AS ${part}\nCOPY src /${part}\nRUN python3 -m compileall -q /${part}`),
  `FROM ${BASE}`,
  ...PARTS.map((part) => `COPY --from=${part} /${part} /app/${part}`),
].join('\n');

/** Each has its sources in `src`. @returns the folders by name */
export async function writeProjects(directory: string): Promise<ReadonlyMap<string, string>> {
  const [node, python, stages] = [
    join(directory, 'node'),
    join(directory, 'python'),
    join(directory, 'stages'),
  ];
  const names = Array.from({ length: PACKAGES }, (_, at) => `library${at}`);
  for (const name of names) {
    const manifest = JSON.stringify({ name, version: '1.0.0' });
    await write(join(node, 'vendor/package'), {
      'package.json': manifest,
      ...sources('js', FILES_OF_PACKAGE),
    });
    await run('tar', ['-czf', `${name}.tgz`, 'package'], { cwd: join(node, 'vendor') });
  }
  await rm(join(node, 'vendor/package'), { recursive: true });
  const dependencies = Object.fromEntries(names.map((name) => [name, `file:vendor/${name}.tgz`]));
  await write(node, { Dockerfile: NODE, 'package.json': JSON.stringify({ dependencies }), ...sources('js') });
  await write(python, { Dockerfile: PYTHON, 'requirements.txt': 'setuptools\n', ...sources('py') });
  await write(stages, { Dockerfile: STAGES, ...sources('py') });
  return new Map(Object.entries({ node, python, stages }));
}

/** Files of about a kilobyte, which one COPY takes. @returns its folder */
export async function writeLargeProject(directory: string, count: number): Promise<string> {
  const folder = join(directory, 'large');
  for (let at = 0; at < count; at += 1) {
    const part = join(folder, `src/part${Math.floor(at / FILES_OF_PACKAGE)}`);
    mkdirSync(part, { recursive: true });
    writeFileSync(join(part, `m${at}.js`), `exports.f = ${at};\n`.repeat(50));
  }
  await write(folder, { Dockerfile: `FROM ${BASE}\nWORKDIR /app\nCOPY . .` });
  return folder;
}

function sources(language: 'js' | 'py', count = SOURCE_FILES): Files {
  const line = (at: number): string =>
    language === 'js' ? `exports.f${at} = (x) => x * ${at};\n` : `def f${at}(x):\n    return x * ${at}\n`;
  const text = (file: number): string => Array.from({ length: 150 }, (_, at) => line(file + at)).join('');
  return Object.fromEntries(
    Array.from({ length: count }, (_, file) => [`src/m${file}.${language}`, text(file)]),
  );
}

async function write(folder: string, files: Files): Promise<void> {
  for (const [path, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, path)), { recursive: true });
    await writeFile(join(folder, path), text);
  }
}
