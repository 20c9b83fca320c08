// The calls on alerts. Workers make none, because channels have passwords.
import type { AlertService } from '../../protocol/alerts.ts';
import type { MethodTable } from '../../rpc/method.ts';
import { alertStatus, channelSpec, muteRequest, outageReport } from '../calls/alerts.ts';
import { reference } from '../calls/control_requests.ts';
import { emptyResponse } from '../calls/empty.ts';
import { unaryMethods } from './build.ts';

/** Long enough for an election, and then for a channel that hangs. */
const TIMEOUT_MS = 30_000;

const calls = unaryMethods('Alerts', ['manager', 'local'], TIMEOUT_MS);

export const alertMethods: MethodTable<AlertService> = {
  getStatus: calls.readWithoutRequest('GetStatus', alertStatus),
  addChannel: calls.unary('AddChannel', channelSpec, emptyResponse),
  removeChannel: calls.unary('RemoveChannel', reference, emptyResponse),
  testChannel: calls.unary('TestChannel', reference, emptyResponse),
  mute: calls.unary('Mute', muteRequest, emptyResponse),
  endOutage: calls.unary('EndOutage', outageReport, emptyResponse),
};
