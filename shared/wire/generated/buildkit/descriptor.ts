// Made by proto/generate.sh.
import type { IEnum, IField, IMapField, IType } from 'protobufjs';

type Message = Omit<IType, 'fields'> & { fields: Record<string, IField | IMapField> };

export const MESSAGES = {
  BuildAnswer: {"fields":{"facts":{"keyType":"string","type":"string","id":1}}},
  BuildRequest: {"fields":{"ref":{"type":"string","id":1},"graph":{"type":"Graph","id":2},"oldExporter":{"type":"string","id":3},"oldExporterOptions":{"keyType":"string","type":"string","id":4},"session":{"type":"string","id":5},"frontend":{"type":"string","id":6},"options":{"keyType":"string","type":"string","id":7},"caches":{"type":"Caches","id":8},"policy":{"type":"Policy","id":12},"exporters":{"rule":"repeated","type":"Exporter","id":13},"policySession":{"type":"string","id":15}}},
  Bytes: {"fields":{"data":{"type":"bytes","id":1}}},
  Caches: {"fields":{"exports":{"rule":"repeated","type":"Exporter","id":4},"imports":{"rule":"repeated","type":"Exporter","id":5}}},
  Capabilities: {"fields":{"ofGateway":{"rule":"repeated","type":"Capability","id":1},"ofSolver":{"rule":"repeated","type":"Capability","id":2}}},
  Capability: {"fields":{"id":{"type":"string","id":1},"enabled":{"type":"bool","id":2}}},
  Count: {"fields":{"what":{"type":"string","id":1},"step":{"type":"string","id":2},"current":{"type":"int64","id":4},"total":{"type":"int64","id":5},"time":{"type":"Time","id":6},"started":{"type":"Time","id":7},"completed":{"type":"Time","id":8}}},
  Ending: {"fields":{"failure":{"type":"Failure","id":2}}},
  Exporter: {"fields":{"type":{"type":"string","id":1},"options":{"keyType":"string","type":"string","id":2}}},
  Failure: {"fields":{"message":{"type":"string","id":2}}},
  File: {"fields":{"path":{"type":"bytes","id":1},"mode":{"type":"uint32","id":2},"size":{"type":"int64","id":5},"modifiedNs":{"type":"int64","id":6},"link":{"type":"bytes","id":7},"major":{"type":"int64","id":8},"minor":{"type":"int64","id":9},"attributes":{"keyType":"string","type":"bytes","id":10}}},
  FileAnswer: {"fields":{"file":{"type":"File","id":1}}},
  FileRequest: {"fields":{"reference":{"type":"string","id":1},"path":{"type":"string","id":2}}},
  FrontendAnswer: {"fields":{"result":{"type":"Result","id":3}}},
  FrontendRequest: {"fields":{"graph":{"type":"Graph","id":1},"frontend":{"type":"string","id":2},"options":{"keyType":"string","type":"string","id":3},"inputs":{"keyType":"string","type":"Graph","id":13}}},
  Graph: {"fields":{"operations":{"rule":"repeated","type":"bytes","id":1},"notes":{"keyType":"string","type":"Nothing","id":2}}},
  Login: {"fields":{"user":{"type":"string","id":1},"secret":{"type":"string","id":2}}},
  Name: {"fields":{"name":{"type":"string","id":1}}},
  Nothing: {"fields":{}},
  Operation: {"fields":{"inputs":{"rule":"repeated","type":"Name","id":1},"source":{"type":"Source","id":3},"fileActions":{"type":"Nothing","id":4}}},
  Output: {"fields":{"step":{"type":"string","id":1},"time":{"type":"Time","id":2},"stream":{"type":"int64","id":3},"data":{"type":"bytes","id":4}}},
  Packet: {"fields":{"type":{"type":"PacketType","id":1},"file":{"type":"File","id":2},"id":{"type":"uint32","id":3},"data":{"type":"bytes","id":4}}},
  Platform: {"fields":{"architecture":{"type":"string","id":1},"os":{"type":"string","id":2},"variant":{"type":"string","id":3}}},
  Policy: {"fields":{"rules":{"rule":"repeated","type":"Nothing","id":2}}},
  PruneRequest: {"fields":{"filters":{"rule":"repeated","type":"string","id":1},"unusedNs":{"type":"int64","id":3},"reservedBytes":{"type":"int64","id":4},"maxUsedBytes":{"type":"int64","id":5},"minFreeBytes":{"type":"int64","id":6}}},
  Reference: {"fields":{"id":{"type":"string","id":1},"graph":{"type":"Graph","id":2}}},
  Result: {"fields":{"reference":{"type":"Reference","id":3}}},
  Source: {"fields":{"address":{"type":"string","id":1},"options":{"keyType":"string","type":"string","id":2}}},
  Status: {"fields":{"steps":{"rule":"repeated","type":"Step","id":1},"counts":{"rule":"repeated","type":"Count","id":2},"outputs":{"rule":"repeated","type":"Output","id":3}}},
  Step: {"fields":{"digest":{"type":"string","id":1},"title":{"type":"string","id":3},"cached":{"type":"bool","id":4},"started":{"type":"Time","id":5},"completed":{"type":"Time","id":6},"error":{"type":"string","id":7}}},
  Time: {"fields":{"seconds":{"type":"int64","id":1},"nanos":{"type":"int32","id":2}}},
  Usage: {"fields":{"records":{"rule":"repeated","type":"UsageRecord","id":1}}},
  UsageRecord: {"fields":{"id":{"type":"string","id":1},"mutable":{"type":"bool","id":2},"inUse":{"type":"bool","id":3},"size":{"type":"int64","id":4},"created":{"type":"Time","id":6},"used":{"type":"Time","id":7},"type":{"type":"string","id":10}}},
  UsageRequest: {"fields":{"filters":{"rule":"repeated","type":"string","id":1},"unusedNs":{"type":"int64","id":2}}},
  Worker: {"fields":{"id":{"type":"string","id":1},"labels":{"keyType":"string","type":"string","id":2},"platforms":{"rule":"repeated","type":"Platform","id":3}}},
  Workers: {"fields":{"workers":{"rule":"repeated","type":"Worker","id":1}}},
} satisfies Record<string, Message>;

export const ENUMS: Record<string, IEnum & Pick<IType, "reserved">> = {
  PacketType: {"values":{"STAT":0,"REQUEST":1,"DATA":2,"FINISH":3,"ERROR":4}},
};
