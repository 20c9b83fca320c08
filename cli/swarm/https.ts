// The flags that set up HTTPS, and the labels of the swarm that they make. The managers check the values.
import { ACME_LABELS, acmeSettings, ENTRY_LABEL, entryConstraints } from '../../shared/api/https_labels.ts';
import type { ClusterSpec } from '../client/types.ts';
import { UsageError } from '../errors.ts';
import { list, text, toggle, type Values } from '../flags/flag.ts';
import { ACME_KEY_FLAGS, type AcmeKeyFlags, keyedLabels } from './acme_keys.ts';
import { readPem } from './flags.ts';
import { frontLines } from './front.ts';

export const HTTPS_FLAGS = {
  acme: toggle('With =false, forget the ACME settings and order no more certificates'),
  'acme-directory': text("Order certificates from this ACME CA (default: Let's Encrypt)", undefined, 'url'),
  'acme-email': text("Order the certificates of domains with this address, and accept the CA's terms"),
  'acme-root': text('Root certificate that verifies the server of --acme-directory', undefined, 'pem-file'),
  'entry-constraint': list('Serve domains only on nodes that meet all these constraints ("": on every node)'),
};

/** An empty value removes its setting. @throws UsageError */
export async function withHttps(
  spec: ClusterSpec,
  flags: Values<typeof HTTPS_FLAGS> & AcmeKeyFlags,
  changed: (name: keyof typeof HTTPS_FLAGS) => boolean,
): Promise<ClusterSpec> {
  const { 'acme-email': email, 'acme-directory': directory, 'acme-root': root } = flags;
  const isOff = changed('acme') && !flags.acme;
  const hasKeyed = Object.keys(ACME_KEY_FLAGS).some((name) => Reflect.get(flags, name));
  if (isOff && (email || directory || root || hasKeyed)) {
    throw new UsageError('--acme=false cannot be combined with other --acme options');
  }
  const changes = Object.entries({
    [ACME_LABELS.email]: isOff ? '' : email?.trim(),
    [ACME_LABELS.directory]: isOff ? '' : directory?.trim(),
    [ACME_LABELS.root]: isOff ? '' : root && (await readPem(root)),
    ...keyedLabels(flags, isOff),
    [ENTRY_LABEL]: changed('entry-constraint') ? flags['entry-constraint'].join('\n') : undefined,
  }).filter(([, value]) => value !== undefined);
  const labels = { ...spec.Labels };
  for (const [key, value] of changes) {
    if (value) {
      labels[key] = value;
    } else {
      delete labels[key];
    }
  }
  if (flags.acme && acmeSettings(labels) === undefined) {
    throw new UsageError('--acme needs --acme-email or --acme-directory');
  }
  return changes.length === 0 ? spec : { ...spec, Labels: labels };
}

/** For `info`. Empty while nothing is set. */
export function httpsLines({ Labels: labels = {} }: ClusterSpec): readonly string[] {
  const acme = acmeSettings(labels);
  const lines = [
    ...(acme ? [`   ACME Directory: ${acme.directory}`] : []),
    ...(acme?.email ? [`   ACME Email: ${acme.email}`] : []),
    ...frontLines(labels),
    ...(acme?.dns ? [`   ACME DNS Hook: ${acme.dns.hook}`] : []),
    ...(acme?.dns?.resolver ? [`   ACME DNS Resolver: ${acme.dns.resolver}`] : []),
    ...(acme?.binding ? [`   ACME External Account: ${acme.binding.id}`] : []),
    ...entryConstraints(labels).map((constraint) => `   Entry Constraint: ${constraint}`),
  ];
  return lines.length === 0 ? [] : ['  HTTPS:', ...lines];
}
