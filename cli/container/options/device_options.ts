// --device, --gpus and the limits of single devices: small grammars of docker run.
import { UsageError } from '../../errors.ts';
import { parseBytes } from '../../flags/bytes.ts';
import { csvFields, keyValue } from '../../opts/csv.ts';

const CDI_NAME = /^[\w.-]+\/[\w.-]+=[\w.:-]+$/;

/** `vendor.com/class=name`: the host describes the device, and no path does. */
export function isCdiName(value: string): boolean {
  return CDI_NAME.test(value);
}

/** `/dev/a`, `/dev/a:/dev/b`, `/dev/a:rw` or `/dev/a:/dev/b:rw`. @throws UsageError */
export function parseDevice(value: string): Record<string, string> {
  const [source = '', second = '', third, ...more] = value.split(':');
  const isAccess = third === undefined && /^[rwm]{1,3}$/.test(second);
  const access = isAccess ? second : (third ?? 'rwm');
  if (source === '' || more.length > 0 || !/^[rwm]{1,3}$/.test(access)) {
    throw new UsageError(`invalid device specification: ${value}`);
  }
  return {
    PathOnHost: source,
    PathInContainer: isAccess || second === '' ? source : second,
    CgroupPermissions: access,
  };
}

/** `all`, a number, or fields as `device=0,capabilities=utility`. @throws UsageError */
export function parseGpus(value: string): Record<string, unknown> {
  const capabilities = ['gpu'];
  const request: Record<string, unknown> = { Driver: '', Count: 0, Options: {} };
  let hasCount = false;
  for (const field of csvFields(value)) {
    const { key, value: text = '' } = keyValue(field);
    if (!field.includes('=') || key === 'count') {
      request['Count'] = countOf(field.includes('=') ? text : field);
      hasCount = true;
    } else if (key === 'driver') {
      request['Driver'] = text;
    } else if (key === 'device') {
      request['DeviceIDs'] = text.split(',');
    } else if (key === 'capabilities') {
      capabilities.push(...text.split(',').filter((one) => one !== 'gpu'));
    } else {
      throw new UsageError(`unexpected key '${key}' in '${field}'`);
    }
  }
  const isAny = !hasCount && request['DeviceIDs'] === undefined;
  return { ...request, ...(isAny && { Count: 1 }), Capabilities: [capabilities] };
}

function countOf(text: string): number {
  if (text !== 'all' && !/^-?\d{1,4}$/.test(text)) {
    throw new UsageError(`invalid count (${text}): value must be either "all" or an integer`);
  }
  return text === 'all' ? -1 : Number(text);
}

/** `/dev/sda:1mb`. @param unit name of the value's field */
export function deviceLimit(
  value: string,
  unit: 'Rate' | 'Weight',
  isBytes = false,
): Record<string, unknown> {
  const cut = value.lastIndexOf(':');
  const [path, amount] = [value.slice(0, cut), value.slice(cut + 1)];
  if (cut < 1 || !path.startsWith('/dev/') || !(isBytes ? /^\d/ : /^\d{1,10}$/).test(amount)) {
    throw new UsageError(`bad format: ${value} (write /dev/NAME:${isBytes ? 'AMOUNT[UNIT]' : 'NUMBER'})`);
  }
  return { Path: path, [unit]: isBytes ? parseBytes(amount) : Number(amount) };
}
