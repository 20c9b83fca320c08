// The parts of a kernel or host that skein uses and that a host may lack.

export const HOST_PARTS = ['vxlan', 'nftables', 'cgroups', 'seccomp', 'esp', 'ipvs', 'init'] as const;
export type HostPart = (typeof HOST_PARTS)[number];
