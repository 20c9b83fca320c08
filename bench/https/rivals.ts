// The programs beside skein's proxy: the application, a hand-configured HAProxy and Traefik. Each runs in the network
// namespace of a task, as it would in a container.
import { type ChildProcess, spawn } from 'node:child_process';
import { writeFile } from 'node:fs/promises';
import { run } from '../support/contender.ts';

export const HOST = 'web.test';
export const PORTS = { application: 8080, haproxy: 8443, traefik: 9443 };
const TRAEFIK = '/var/cache/skein-test/traefik-3/bin/traefik';
const COMMON = `global
  fd-hard-limit 100000
defaults
  mode http
  timeout connect 5s
  timeout client 1m
  timeout server 1m`;

export class Rivals {
  private readonly directory: string;
  private readonly children: ChildProcess[] = [];

  constructor(directory: string) {
    this.directory = directory;
  }

  async makeCertificate(): Promise<void> {
    const args = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=${HOST} -out web.crt -keyout web.crt.key`;
    await run('openssl', args.split(' '), { cwd: this.directory });
  }

  /** It does almost nothing, so that the proxies differ most. */
  async application(namespace: string): Promise<void> {
    const config = `${COMMON}
frontend application
  bind :${PORTS.application}
  http-request return status 200 content-type text/plain string hello
`;
    await writeFile(`${this.directory}/application.cfg`, config);
    this.start(namespace, ['haproxy', '-f', 'application.cfg']);
  }

  /** Routes by host, and tells the application the client's address and scheme. @returns the pid */
  async haproxy(namespace: string, replica: string): Promise<number> {
    const config = `${COMMON}
frontend https
  bind :${PORTS.haproxy} ssl crt web.crt alpn h2,http/1.1
  http-request set-header X-Forwarded-For %[src]
  http-request set-header X-Forwarded-Proto https
  use_backend web if { req.hdr(host),field(1,:) -i ${HOST} }
backend web
  server one ${replica}:${PORTS.application} check
`;
    await writeFile(`${this.directory}/by-hand.cfg`, config);
    return this.start(namespace, ['haproxy', '-f', 'by-hand.cfg']);
  }

  /** @returns the pid */
  async traefik(namespace: string, replica: string): Promise<number> {
    const config = {
      tls: { certificates: [{ certFile: 'web.crt', keyFile: 'web.crt.key' }] },
      http: {
        routers: { web: { rule: `Host(\`${HOST}\`)`, service: 'web', tls: {} } },
        services: { web: { loadBalancer: { servers: [{ url: `http://${replica}:${PORTS.application}` }] } } },
      },
    };
    await writeFile(`${this.directory}/routes.yml`, JSON.stringify(config));
    return this.start(namespace, [
      TRAEFIK,
      '--global.checknewversion=false',
      '--global.sendanonymoususage=false',
      `--entrypoints.https.address=:${PORTS.traefik}`,
      '--providers.file.filename=routes.yml',
    ]);
  }

  end(): void {
    for (const child of this.children) {
      child.kill('SIGKILL');
    }
  }

  private start(namespace: string, command: readonly string[]): number {
    const child = spawn('nsenter', [`--net=${namespace}`, ...command], {
      cwd: this.directory,
      env: { PATH: process.env['PATH'] },
      // The kernel may share the processors by session, and skein's HAProxy has its own.
      detached: true,
      stdio: ['ignore', 'ignore', 'inherit'],
    });
    this.children.push(child);
    return child.pid ?? 0;
  }
}
