// Paths of the API for one container.

/** @param call such as `start`; absent: the container itself */
export function containerPath(name: string, call?: string): string {
  const path = `/containers/${encodeURIComponent(name)}`;
  return call === undefined ? path : `${path}/${call}`;
}
