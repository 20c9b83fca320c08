// A certificate authority that is not skein's: roots made by the openssl command, and an HTTPS server that signs with it
// by cfssl's protocol.
import { execFile } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { once } from 'node:events';
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import type { ServerResponse } from 'node:http';
import { createServer } from 'node:https';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { json } from 'node:stream/consumers';
import type { TLSSocket } from 'node:tls';
import { promisify } from 'node:util';
import { onTestFinished } from 'vitest';

export const P256 = 'ec -pkeyopt ec_paramgen_curve:P-256';

export interface OutsideRoot {
  readonly certPem: string;
  readonly keyPem: string;
  readonly certFile: string;
  readonly keyFile: string;
}

/** @param line words with spaces between them */
async function openssl(line: string): Promise<string> {
  return (await promisify(execFile)('openssl', line.split(' '))).stdout;
}

/** The files go when the test ends. @param more further words for `openssl req` */
export async function outsideRoot(key = P256, more = '-days 3650'): Promise<OutsideRoot> {
  const directory = await mkdtemp(join(tmpdir(), 'skt-ca-'));
  onTestFinished(() => rm(directory, { recursive: true, force: true }));
  const [certFile, keyFile] = [join(directory, 'ca.pem'), join(directory, 'ca.key')];
  await openssl(
    `req -x509 -nodes -subj /O=Example/CN=root -newkey ${key} -keyout ${keyFile} -out ${certFile} ${more}`,
  );
  return {
    certFile,
    keyFile,
    certPem: await readFile(certFile, 'utf8'),
    keyPem: await readFile(keyFile, 'utf8'),
  };
}

export interface Order {
  readonly certificate_request: string;
  readonly subject?: { readonly CN?: string; readonly names?: readonly { O: string; OU: string }[] };
  readonly profile?: string;
}

export interface Signer {
  readonly url: string;
  /** The name in the client's certificate, for each order; empty without one. */
  readonly callers: string[];
  /** Changes an order before it is signed. Returns undefined if it has dealt with the response itself. */
  meddle: (order: Order, response: ServerResponse) => Order | undefined;
  root: OutsideRoot;
}

/** Serves until the test ends. */
export async function startSigner(root: OutsideRoot, host = '127.0.0.1'): Promise<Signer> {
  const own = await outsideRoot(
    P256,
    `-subj /CN=signer -CA ${root.certFile} -CAkey ${root.keyFile} -addext subjectAltName=IP:${host}`,
  );
  const server = createServer({
    cert: own.certPem,
    key: own.keyPem,
    requestCert: true,
    rejectUnauthorized: false,
  });
  await once(server.listen(0, host), 'listening');
  onTestFinished(() => {
    server.close();
    server.closeAllConnections();
  });
  const url = `https://${host}:${(server.address() as AddressInfo).port}/api/v1/cfssl/sign`;
  const signer: Signer = { url, callers: [], meddle: (order) => order, root };
  server.on('request', async (request, response) => {
    signer.callers.push(String((request.socket as TLSSocket).getPeerCertificate().subject?.CN ?? ''));
    try {
      const order = signer.meddle((await json(request)) as Order, response);
      if (order !== undefined) {
        response.end(
          JSON.stringify({ success: true, result: { certificate: await sign(signer.root, order) } }),
        );
      }
    } catch (error) {
      response.writeHead(400).end(JSON.stringify({ success: false, errors: [{ message: String(error) }] }));
    }
  });
  return signer;
}

async function sign({ certFile, keyFile }: OutsideRoot, order: Order): Promise<string> {
  const { subject, profile } = order;
  const file = `${certFile}.${randomUUID()}`;
  await writeFile(`${file}.csr`, order.certificate_request);
  const isCa = profile === 'CA';
  await writeFile(`${file}.ext`, `subjectKeyIdentifier=hash\nbasicConstraints=critical,CA:${isCa}`);
  const [name] = subject?.names ?? [];
  const named = subject?.CN === undefined ? '' : ` -subj /O=${name?.O}/OU=${name?.OU}/CN=${subject.CN}`;
  return await openssl(
    `x509 -req -in ${file}.csr -extfile ${file}.ext -CA ${certFile} -CAkey ${keyFile} -days 30${named}`,
  );
}
