// The numbers of the protocols above IP (linux/in.h).

export const IP_PROTOCOL = { icmp: 1, tcp: 6, udp: 17, esp: 50, sctp: 132 } as const;
