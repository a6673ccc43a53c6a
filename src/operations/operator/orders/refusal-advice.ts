/**
 * Adds advice to the error for a refused order. The state machine's own error texts cannot change once their version is released, so they
 * cannot mention a command that came later, such as `taactl client retire`.
 */

import type { RpcError } from '#platform/wire/rpc-error.js';
import type { Order } from '#state-machine/orders/index.js';
import { nameOf } from '../../cluster-client/device-lookup.js';
import type { Client } from '../../cluster-client/messages.js';

/** The error with better advice, if it is a refusal for which there is some. */
export function withAdvice(error: RpcError, order: Order, client?: Client): RpcError {
  const advice = error.refusal === null ? null : adviceOn(error.refusal, order, client);
  return advice === null ? error : error.withDetail(`${error.refusal}: ${advice}`);
}

function adviceOn(code: string, order: Order, client: Client | undefined): string | null {
  const name = client === undefined ? 'DEVICE' : nameOf(client);
  const retire = `taactl client retire ${name} --reason TEXT`;
  switch (code) {
    case 'DEVICE_MEASURED':
      return `A TSA that has been audited stays registered. To end its service, run ${retire}`;
    case 'DEVICE_IN_GROUP':
      return `A TSA that has shared a time-stamping unit stays registered. To end its service, run ${retire}`;
    case 'NOT_STOPPED':
      return client?.retired === true ? `${name} is retired, and a release cannot bring it back` : null;
    case 'NOTICE_TOO_SHORT': {
      const late =
        'Subscribers would be told later than the policy promises (taactl policy show). The order needs a later --from';
      if (order.command === 'suspendService') return `${late}, or --emergency, which opens an incident`;
      return client === undefined ? late : `${late}. To take the earliest date, run ${retire}`;
    }
    default:
      return null;
  }
}
