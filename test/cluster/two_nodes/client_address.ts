// A replica sees the client's address, for calls from outside and from every node. Here nftables balances. Machines with
// IPVS run the same cases (test/lab/machines.test.ts).
import { clientAddressCases } from '../support/address_cases.ts';
import { cluster } from './cluster.ts';

clientAddressCases(cluster, ['client', 'h1', 'h2']);
