// The programs beside skein's proxy: the application, a hand-configured HAProxy and Traefik. Each runs in the network
// namespace of a task, as it would in a container.
import { type ChildProcess, spawn } from 'node:child_process';
import { createHash } from 'node:crypto';
import { openSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { run } from '../support/contender.ts';

export const HOST = 'web.test';
export const PORTS = { application: 8080, sink: 8081, haproxy: 8443, traefik: 9443 };
/** Each proxy asks for this login, admits this range, sets this header, and logs every request. */
export const RULES = { user: 'anna', password: 'secret', allowed: '10.0.0.0/8', hsts: 'max-age=31536000' };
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

  /** Answers an upload when it has all of it. */
  sink(namespace: string): void {
    const answer = "(request, response) => request.resume().on('end', () => response.end())";
    this.start(namespace, [process.execPath, '-e', `http.createServer(${answer}).listen(${PORTS.sink})`]);
  }

  /** Routes by host, and tells the application the client's address and scheme. @returns the pid */
  async haproxy(namespace: string, replica: string): Promise<number> {
    const config = `${COMMON}
userlist staff
  user ${RULES.user} insecure-password ${RULES.password}
frontend https
  bind :${PORTS.haproxy} ssl crt web.crt alpn h2,http/1.1
  log stdout format iso local0
  log-format "%ci %HM %[var(txn.host)] %HPO %ST %B %Ta %s %[var(txn.user)] %ts"
  http-request set-var(txn.host) req.hdr(host)
  http-request deny unless { src ${RULES.allowed} }
  http-request auth unless { http_auth(staff) }
  http-request set-var(txn.user) http_auth_user
  http-request del-header authorization
  http-after-response set-header Strict-Transport-Security ${RULES.hsts}
  http-request set-header X-Forwarded-For %[src]
  http-request set-header X-Forwarded-Proto https
  use_backend web if { req.hdr(host),field(1,:) -i ${HOST} }
backend web
  server one ${replica}:${PORTS.application} check
`;
    await writeFile(`${this.directory}/by-hand.cfg`, config);
    return this.start(
      namespace,
      ['haproxy', '-f', 'by-hand.cfg'],
      openSync(`${this.directory}/by-hand.log`, 'a'),
    );
  }

  /** @returns the pid */
  async traefik(namespace: string, replica: string): Promise<number> {
    // The cheapest hash that Traefik takes.
    const hash = createHash('sha1').update(RULES.password).digest('base64');
    const middlewares = {
      allow: { ipAllowList: { sourceRange: [RULES.allowed] } },
      login: { basicAuth: { users: [`${RULES.user}:{SHA}${hash}`], removeHeader: true } },
      hsts: { headers: { customResponseHeaders: { 'Strict-Transport-Security': RULES.hsts } } },
    };
    const config = {
      tls: { certificates: [{ certFile: 'web.crt', keyFile: 'web.crt.key' }] },
      http: {
        routers: {
          web: { rule: `Host(\`${HOST}\`)`, service: 'web', tls: {}, middlewares: Object.keys(middlewares) },
        },
        middlewares,
        services: { web: { loadBalancer: { servers: [{ url: `http://${replica}:${PORTS.application}` }] } } },
      },
    };
    await writeFile(`${this.directory}/routes.yml`, JSON.stringify(config));
    return this.start(namespace, [
      TRAEFIK,
      '--global.checknewversion=false',
      '--global.sendanonymoususage=false',
      `--entrypoints.https.address=:${PORTS.traefik}`,
      '--accesslog.filepath=traefik.log',
      '--accesslog.bufferingsize=100',
      '--providers.file.filename=routes.yml',
    ]);
  }

  end(): void {
    for (const child of this.children) {
      child.kill('SIGKILL');
    }
  }

  private start(namespace: string, command: readonly string[], stdout: number | 'ignore' = 'ignore'): number {
    const child = spawn('nsenter', [`--net=${namespace}`, ...command], {
      cwd: this.directory,
      env: { PATH: process.env['PATH'] },
      // The kernel may share the processors by session, and skein's HAProxy has its own.
      detached: true,
      stdio: ['ignore', stdout, 'inherit'],
    });
    this.children.push(child);
    return child.pid ?? 0;
  }
}
