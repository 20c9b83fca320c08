// The answer of `GET /skein/images/lone`: needed images that no registry has, and that only one node has.

export interface LoneImageJson {
  readonly Image: string;
  readonly Service: string;
  /** Host name. */
  readonly Node: string;
  /** Why it has no second copy. Empty while that is on its way. */
  readonly Obstacle: string;
}

export function loneImageText({ Image, Service, Node, Obstacle }: LoneImageJson): string {
  return `image ${Image} of ${Service} is only on ${Node}, and would be lost with that node. ${Obstacle}`;
}
