// Nodes between the Engine API's JSON and the model.
import 'reflect-metadata';
import { X509Certificate } from '@peculiar/x509';
import { memoOfText } from '../../../../shared/memo.ts';
import type { Node, NodeSpec } from '../../../../shared/model/node.ts';
import { compact, type Fields, textOrNothing, timestamp, trueOrNothing } from '../../fields.ts';
import { writeResourceSet } from './service.ts';

/** Role and availability have no default: an update that leaves one out would demote a manager, or end a drain. */
export function readNodeSpec(json: Fields): NodeSpec {
  return {
    name: json.string('Name'),
    labels: json.stringMap('Labels'),
    desiredRole: json.word('Role', ['worker', 'manager'] as const),
    membership: 'accepted',
    availability: json.word('Availability', ['active', 'pause', 'drain'] as const),
  };
}

export function writeNode(node: Node): Record<string, unknown> {
  const { description, managerStatus } = node;
  return compact({
    ID: node.id,
    Version: { Index: node.meta.version },
    CreatedAt: timestamp(node.meta.createdAt),
    UpdatedAt: timestamp(node.meta.updatedAt),
    Spec: compact({
      Name: textOrNothing(node.spec.name),
      Labels: node.spec.labels,
      Role: node.spec.desiredRole,
      Availability: node.spec.availability,
    }),
    Description:
      description === undefined
        ? {}
        : {
            Hostname: description.hostname,
            Platform: { Architecture: description.platform.architecture, OS: description.platform.os },
            Resources: compact(writeResourceSet(description.resources)),
            Engine: {
              EngineVersion: description.engine.version,
              Labels: description.engine.labels,
              Plugins: description.engine.plugins.map((plugin) => ({ Type: plugin.type, Name: plugin.name })),
            },
            TLSInfo: writeTlsInfo(description.trustRootPem),
          },
    Status: compact({
      State: node.status.state,
      Message: textOrNothing(node.status.message),
      Addr: textOrNothing(node.status.address),
    }),
    // Not in Docker.
    DrainDeadline: node.drainDeadline === undefined ? undefined : timestamp(node.drainDeadline),
    ManagerStatus:
      managerStatus &&
      compact({
        Leader: trueOrNothing(managerStatus.leader),
        Reachability: managerStatus.reachability,
        Addr: managerStatus.address,
        // Not in Docker: the time since which the leader has not heard from it.
        UnreachableSince:
          managerStatus.unreachableSince === undefined
            ? undefined
            : timestamp(managerStatus.unreachableSince),
      }),
  });
}

/**
 * Root certificates seen last, because every node of a list reports the same one. During a rotation there are two.
 */
const MAX_REMEMBERED_PEM_LENGTH = 64 * 1024;

/**
 * The root that a node trusts as PEM, and the name and public key of its certificate's issuer as DER in base64. During a
 * rotation Docker's clients expect the old root and the new issuer.
 */
export const writeTlsInfo = memoOfText(
  MAX_REMEMBERED_PEM_LENGTH,
  (rootPem): Record<string, unknown> => (rootPem === '' ? {} : readTlsInfo(rootPem)),
);

/** The text comes from the node. A broken one must not spoil the list of all nodes. */
function readTlsInfo(rootPem: string): Record<string, unknown> {
  try {
    const [root = '', issuer = root] = rootPem.split(/(?=-----BEGIN )/);
    const certificate = new X509Certificate(issuer);
    return {
      TrustRoot: root,
      CertIssuerSubject: Buffer.from(certificate.subjectName.toArrayBuffer()).toString('base64'),
      CertIssuerPublicKey: Buffer.from(certificate.publicKey.rawData).toString('base64'),
    };
  } catch {
    return { TrustRoot: rootPem };
  }
}
