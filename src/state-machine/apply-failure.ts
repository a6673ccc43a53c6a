/**
 * The error for a bug in apply. Every node meets the same bug at the same entry, at each start, so this message is all that the operator has.
 * The command is read as plain CBOR here, because the bug may be in its parser.
 */

import { decode, type CborMap, type CborValue } from '#base/cbor.js';
import { isMap, orNull } from '#base/cbor-reader.js';
import { CodedError } from '#base/errors.js';
import { safeText } from '#base/safe-text.js';
import { asError } from '#base/thrown.js';
import { COMMAND_LIMITS } from './commands/commands.js';
import { decodeSignedCommand } from './commands/node-signature.js';
import type { State } from './state.js';
import type { SignedOrder } from '#evidence/orders.js';

/** The part of an entry that is being applied. */
export interface ApplyProgress {
  /** The payload of a command; in a batch, of the command whose turn it is. */
  at: Uint8Array | 'deadlines' | 'configuration';
  /** The waiting order that this command has approved, and that is being carried out. */
  approved?: SignedOrder;
}

export class ApplyFailure extends CodedError<'APPLY_FAILED'> {
  override readonly name = 'ApplyFailure';

  constructor(state: State, index: number, { at, approved }: ApplyProgress, thrown: unknown) {
    const cause = asError(thrown);
    const part = typeof at === 'string' ? otherParts[at] : describeCommand(state, at);
    const within =
      approved === undefined
        ? ''
        : ` while it carried out ${describeOrder(state, approved.statement, approved.signer)},`;
    super(
      'APPLY_FAILED',
      safeText(
        `entry ${index} cannot be applied: ${part}${within} met a bug (${String(cause).slice(0, 200)}). This program fails there at every ` +
          'site and at every start. Keep the data directory, and see docs/guides/recovery.md#every-node-crashes',
      ),
      { cause },
    );
    // The place of the bug, not of this constructor.
    if (cause.stack !== undefined) this.stack = cause.stack;
  }
}

const otherParts = {
  deadlines: 'the work that was due at its time, which no command caused,',
  configuration: 'the change of the members',
};

function describeCommand(state: State, payload: Uint8Array): string {
  const envelope = mapOf(decodeSignedCommand(payload).payload);
  const [kind, node] = [textIn(envelope, 'kind'), textIn(envelope, 'node')];
  const command =
    kind === 'signed'
      ? describeOrder(state, envelope.get('statement'), textIn(envelope, 'signer'))
      : `the command ${kind}${subjectOf(state, mapOf(envelope.get('body')))}`;
  return `${command}, proposed by node ${node},`;
}

function describeOrder(state: State, statement: CborValue | undefined, signer: string): string {
  const order = mapOf(statement);
  return `the order ${textIn(order, 'command')} of ${signer}${subjectOf(state, mapOf(order.get('body')))}`;
}

function subjectOf(state: State, body: CborMap): string {
  if (body.has('device')) {
    const id = textIn(body, 'device');
    return ` about device ${id} (${state.devices.get(id)?.device.identity ?? 'not registered'})`;
  }
  const key = ['identity', 'subscriber', 'name'].find((one) => typeof body.get(one) === 'string');
  return key === undefined ? '' : ` about ${textIn(body, key)}`;
}

/** The map that a value is or encodes; otherwise an empty one. */
function mapOf(value: CborValue = null): CborMap {
  const decoded = value instanceof Uint8Array ? orNull(() => decode(value, COMMAND_LIMITS)) : value;
  return isMap(decoded) ? decoded : new Map();
}

function textIn(map: CborMap, key: string): string {
  const value = map.get(key);
  return typeof value === 'string' ? value.slice(0, 200) : '?';
}
