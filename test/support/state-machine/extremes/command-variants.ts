/** Turns one command into many with extreme values, also inside the data that people and devices have signed. The signatures are left as they are. */

import { CborReader, isMap } from '#base/cbor-reader.js';
import { CborError, decode, encode, type CborMap, type CborValue } from '#base/cbor.js';
import { saltedHash } from '#base/salted-hash.js';
import { COMMAND_LIMITS, readHappened, type Command } from '#state-machine/commands/commands.js';
import { readNodeCommand } from '#state-machine/commands/node-commands.js';
import {
  decodeSignedCommand,
  encodeSignedCommand,
  needsNodeSignature,
} from '#state-machine/commands/node-signature.js';
import { readOrder, type OrderName } from '#state-machine/orders/index.js';
import { readDetails } from '#state-machine/subscribers/details.js';
import { readReport } from '#evidence/device-reports.js';
import { readHostReport } from '#evidence/host-report.js';
import { readInterlockReport } from '#evidence/interlock-report.js';
import { text, type Random } from '../../evidence/random.js';
import { AWKWARD_TEXT, edited, extremeEdits, valueAt, type Edit } from './field-values.js';

export interface Variant {
  /** The changed fields with their values. */
  readonly title: string;
  /** @param applied the index of the entry before it */
  readonly payload: (applied: number) => Uint8Array;
}

const envelopeOf = (payload: Uint8Array): CborMap =>
  decode(decodeSignedCommand(payload).payload, COMMAND_LIMITS) as CborMap;

/** Where each kind of command holds the CBOR that a person or a device has signed. */
const statementPaths: Partial<Record<Command['kind'], Edit['path']>> = {
  signed: ['statement'],
  deviceReport: ['body', 'statement'],
  measure: ['body', 'clientStatement'],
};

/** The envelope, with its nested CBOR decoded beside it as `inner` and `details`. */
function unpack(payload: Uint8Array): CborMap {
  const map = new Map(envelopeOf(payload));
  const statement = valueAt(map, statementPaths[map.get('kind') as Command['kind']] ?? []);
  if (statement instanceof Uint8Array && statement.length > 0) map.set('inner', decode(statement));
  if (nameIn(map) === 'setSubscriber' && map.has('body'))
    map.set('details', decode(map.get('body') as Uint8Array));
  return map;
}

const nameIn = (map: CborMap): string =>
  (valueAt(map, ['inner', 'command']) ?? valueAt(map, ['inner', 'report']) ?? map.get('kind')) as string;

/** The name of the order, of the device's report, or of the node's command. */
export const nameOfCommand = (payload: Uint8Array): string => nameIn(unpack(payload));

/** Makes the parts that state the same thing agree again, as whoever chose the values would. */
function pack(unpacked: CborMap, applied: number): Uint8Array {
  let map = unpacked;
  const set = (path: Edit['path'], value: Edit['value']): void => void (map = edited(map, { path, value }));
  const kind = map.get('kind') as Command['kind'];
  if (map.has('details')) set(['body'], encode(map.get('details') ?? null));
  if (kind === 'signed' && valueAt(map, ['inner', 'body', 'details']) instanceof Uint8Array) {
    const salt = map.get('bodySalt') ?? new Uint8Array(16);
    const body = map.get('body') ?? text(AWKWARD_TEXT);
    set(['inner', 'body', 'details'], saltedHash(salt as Uint8Array, body as Uint8Array));
    set(['bodySalt'], salt);
    set(['body'], body);
  } else if (kind === 'signed') for (const key of ['body', 'bodySalt']) set([key], undefined);
  if (kind === 'measure') {
    for (const key of ['session', 'request', 'timescale']) set(['inner', key], valueAt(map, ['body', key]));
    for (const i of [1, 2]) set(['inner', 'readings', 0, i], valueAt(map, ['body', 'samples', 0, i]));
  }
  if (map.has('inner')) set(statementPaths[kind] ?? [], encode(map.get('inner') ?? null));
  for (const key of ['inner', 'details']) set([key], undefined);
  const payload = encode(map);
  return needsNodeSignature(kind, map.has('happened'))
    ? encodeSignedCommand(payload, applied, new Uint8Array(64))
    : payload;
}

/** Runs the declared reader of each part that the example has. */
const readerFor =
  (example: CborMap, version: number) =>
  (map: CborMap): void => {
    const kind = example.get('kind') as Command['kind'];
    const name = nameIn(example);
    const envelope = new CborReader(map, 'command');
    if (kind !== 'signed' || name === 'stopClient') readHappened(envelope, kind);
    if (kind !== 'signed' && kind !== 'deviceReport')
      envelope.map('body', (body) => readNodeCommand(kind, body, version));
    if (example.has('details')) envelope.map('details', readDetails);
    if (!example.has('inner')) return;
    const statement = envelope.value('inner');
    if (!isMap(statement)) throw new CborError('wrongType', 'inner', 'a map is expected');
    const inner = new CborReader(statement, 'inner');
    if (kind === 'signed') inner.map('body', (body) => readOrder(name as OrderName, body));
    else if (kind === 'deviceReport') readReport(inner);
    else {
      inner.optionalMap('interlock', readInterlockReport);
      inner.optionalMap('host', readHostReport);
    }
  };

function brief(value: CborValue | undefined): string {
  if (typeof value === 'string') return JSON.stringify(value.slice(0, 24));
  if (typeof value !== 'object' || value === null) return String(value);
  return isMap(value) ? '{…}' : `[${value.length}]`;
}

const detachedBodies = [new Uint8Array(0), text(AWKWARD_TEXT), new Uint8Array(4_000).fill(0xff)];

/**
 * Yields each field at each of its extremes. The caller passes back whether apply has accepted the variant, and the accepted extremes are
 * then combined at random, because a sum or a difference overflows only with two of them.
 */
export function* variantsOf(
  payload: Uint8Array,
  version: number,
  random: Random,
): Generator<Variant, void, boolean> {
  const example = unpack(payload);
  const variant = (edits: readonly Edit[]): Variant => ({
    title: edits.map(({ path, value }) => `${path.join('.')}=${brief(value)}`).join(' '),
    payload: (applied) => pack(edits.reduce(edited, example), applied),
  });
  const bodies = example.has('bodySalt') ? detachedBodies.map((value) => [{ path: ['body'], value }]) : [];
  const accepted: (readonly Edit[])[] = [];
  for (const edits of [[], ...extremeEdits(example, readerFor(example, version)), ...bodies])
    if (yield variant(edits)) accepted.push(edits);
  for (let i = 0; i < accepted.length >> 1; i++)
    yield variant(Array.from({ length: 2 + random.below(5) }, () => random.pick(accepted)).flat());
}
