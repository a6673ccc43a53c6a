/**
 * The command envelope: the payload of every log entry of the state machine, in deterministic CBOR (docs/reference/formats.md). A command is either a
 * node command, `{v, kind, node, nonce, body}`, or a person's signed order that a node submits, `{v, kind: 'signed', node, nonce,
 * statement, …}`.
 *
 * Decoding never throws. Whatever the bytes, the result is a command, or a refusal with as much of the envelope as could be read, so that
 * the proposer gets an answer.
 */

import { CborError, encode, type CborValue } from '#base/cbor.js';
import { decodeMap, parse, readMap, type CborReader } from '#base/cbor-reader.js';
import type { TaiInterval } from '#base/time/types.js';
import { maxBodyOf } from '../file-rules.js';
import { needsNodeSignature, decodeSignedCommand, type SignedPayload } from './node-signature.js';
import {
  nodeCommandKinds,
  type NodeCommand,
  nodeCommandBody,
  nodeCommands,
  readNodeCommand,
} from './node-commands.js';
import { readInstant } from './values.js';

/** A person's signed order, as a node submits it. */
export interface OrderCommand {
  readonly kind: 'signed';
  readonly statement: Uint8Array;
  readonly signature: Uint8Array;
  /** Name of the person as registered. */
  readonly signer: string;
  /** ecdsa-p256-sha256, ecdsa-p384-sha384 or rsa-pkcs1-sha256. */
  readonly algorithm: string;
  /** The detached body that the statement names, with its salt; both empty if it names none. */
  readonly body: Uint8Array;
  readonly bodySalt: Uint8Array;
}

export type Command = NodeCommand | OrderCommand;

/** The TAI interval in which an event happened that could not be committed at the time. */
export type Happened = TaiInterval;

/** Restrictions and faults. They take effect before they are recorded, so their record may be delayed. */
export const delayableKinds = [
  'clockTransition',
  'clockAnomaly',
  'clockOutage',
  'accessDenied',
  'diverged',
  'forkEvidence',
  'tokenFailure',
] as const satisfies readonly NodeCommand['kind'][];

export const isDelayable = (kind: Command['kind']): boolean =>
  (delayableKinds as readonly string[]).includes(kind);

/** Whether such a command may be part of a signed batch: it must be one that the node signs and that is never recorded late. */
export const isBatchable = (kind: Command['kind']): boolean => needsNodeSignature(kind) && !isDelayable(kind);

export interface CommandEnvelope {
  /** The proposing node. */
  readonly node: string;
  /** 16 random bytes, by which the proposer recognises its command. They also make its records unguessable. */
  readonly nonce: Uint8Array;
  readonly command: Command;
  /** Only if the command was delayed: one of the delayable kinds or a person's stop order. */
  readonly happened?: Happened | undefined;
  /** The payload and the node's signature, separated. */
  readonly opened: SignedPayload;
}

/** What could be read of a payload that is not a valid command. */
export interface UnreadableCommand {
  readonly node: string;
  /** Empty if not even the envelope could be read. */
  readonly nonce: Uint8Array;
  readonly kind: string;
  readonly error: CborError;
}

export type DecodedCommand =
  | { readonly ok: true; readonly envelope: CommandEnvelope }
  | { readonly ok: false; readonly unreadable: UnreadableCommand };

const envelopeVersion = 1;
const kinds = [...nodeCommandKinds, 'signed'] as const;
const kindsOf = (version: number): readonly Command['kind'][] =>
  kinds.filter((kind) => kind === 'signed' || nodeCommands[kind].since <= version);
export const COMMAND_LIMITS = { maxBytes: 1 << 24, maxDepth: 6 };

/** @throws CborError for a value that CBOR cannot carry, such as a lone surrogate */
export function encodeCommand(
  node: string,
  nonce: Uint8Array,
  command: Command,
  happened?: Happened,
): Uint8Array {
  const { kind } = command;
  if (kind !== 'signed') {
    return encode({
      v: envelopeVersion,
      kind,
      node,
      nonce,
      body: nodeCommandBody(command),
      happened: happened && { ...happened },
    });
  }
  const { body, bodySalt, ...rest } = command;
  const detached = body.length === 0 && bodySalt.length === 0 ? {} : { body, bodySalt };
  return encode({
    v: envelopeVersion,
    node,
    nonce,
    ...rest,
    ...detached,
    happened: happened && { ...happened },
  });
}

/** @param version the state machine version in force: it limits detached bodies */
export function decodeCommand(bytes: Uint8Array, version: number): DecodedCommand {
  const opened = decodeSignedCommand(bytes);
  let seen: Omit<UnreadableCommand, 'error'> = { node: '', nonce: new Uint8Array(0), kind: '' };
  const read = parse(() =>
    decodeMap(
      opened.payload,
      'command',
      (reader) => {
        const format = reader.uint('v');
        if (format !== envelopeVersion) {
          throw new CborError('outOfRange', 'command.v', `version ${format} is not known`);
        }
        const node = reader.text('node', { min: 1, max: 64 });
        const nonce = reader.bytes('nonce', { length: 16 });
        seen = { node, nonce, kind: '' };
        const kind = reader.oneOf('kind', kindsOf(version));
        seen = { node, nonce, kind };
        const command =
          kind === 'signed'
            ? readSigned(reader, version)
            : readNodeCommandBody(kind, reader.value('body'), version);
        return { node, nonce, command, happened: readHappened(reader, kind), opened };
      },
      COMMAND_LIMITS,
    ),
  );
  return read.ok
    ? { ok: true, envelope: read.value }
    : { ok: false, unreadable: { ...seen, error: read.error } };
}

export function readHappened(reader: CborReader, kind: Command['kind']): Happened | undefined {
  const happened = reader.optionalMap('happened', (map) => ({
    earliest: readInstant(map, 'earliest'),
    latest: readInstant(map, 'latest'),
  }));
  if (happened === undefined) return undefined;
  const mayBe = isDelayable(kind) || kind === 'signed';
  if (!mayBe || happened.earliest > happened.latest) {
    throw new CborError('outOfRange', 'command.happened', `a ${kind} cannot be delayed like this`);
  }
  return happened;
}

const readNodeCommandBody = (kind: NodeCommand['kind'], body: CborValue, version: number): NodeCommand =>
  readMap(body, 'body', (reader) => readNodeCommand(kind, reader, version));

function readSigned(reader: CborReader, version: number): OrderCommand {
  return {
    kind: 'signed',
    statement: reader.bytes('statement', { max: 16_384 }),
    signature: reader.bytes('signature', { max: 1024 }),
    signer: reader.text('signer', { max: 64 }),
    algorithm: reader.text('algorithm', { max: 32 }),
    body: reader.optionalBytes('body', { max: maxBodyOf(version) }) ?? new Uint8Array(0),
    bodySalt: reader.optionalBytes('bodySalt', { length: 16 }) ?? new Uint8Array(0),
  };
}
