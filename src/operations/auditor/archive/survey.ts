/** Collects from a log's records what an archive holds beside the Merkle tree: the detached bodies, and the positions of the devices' registrations. */

import { bytesOf, hexOf } from '#base/bytes.js';
import { CborKeyPicker } from '#base/cbor/pick.js';
import type { CborObject } from '#base/cbor.js';
import { asUint, orNull, type CborReader } from '#base/cbor-reader.js';
import { commonOf, fieldsOf } from '#state-machine/records/index.js';
import { exportPath } from '#node/store/archive/layout.js';
import { recordOf } from '#evidence/log/audit-records.js';
import { bodyFields } from '../record-view.js';
import { readAnchorRecord, type AnchorRecord } from '../anchors.js';

const picker = new CborKeyPicker(['type', ...bodyFields]);

export const anchorPaths = (leaf: number) => [`anchors/${leaf}.checkpoint`, `anchors/${leaf}.tst`] as const;

export class LogSurvey {
  /** By hexadecimal hash, the first leaf that names each body. Bodies that an order has erased are left out. */
  readonly bodies = new Map<string, number>();
  /** The leaves of the types `registration`, `deregistration` and `units`. */
  readonly #registrations: number[] = [];
  readonly anchors: AnchorRecord[] = [];
  /** Only subscribers' details may be erased, because all other bodies are evidence. */
  readonly #erasable = new Set<string>();

  /** The positions of the anchors that were taken before `restore`. They are in neither `anchors` nor `extracts`. */
  readonly earlierAnchors: number[] = [];

  /** Continues a survey from what `save` returned. @throws CborError */
  static restore(reader: CborReader): LogSurvey {
    const survey = new LogSurvey();
    const positions = (key: string): readonly number[] =>
      reader.array(key, (value, path) => asUint(value, Number.MAX_SAFE_INTEGER, path));
    reader.maps('bodies', (body) => {
      const hash = hexOf(body.bytes('hash'));
      survey.bodies.set(hash, body.uint('leaf'));
      if (body.bool('isErasable')) survey.#erasable.add(hash);
    });
    for (const leaf of positions('registrations')) survey.#registrations.push(leaf);
    for (const leaf of positions('anchors')) survey.earlierAnchors.push(leaf);
    return survey;
  }

  save(): CborObject {
    return {
      bodies: [...this.bodies].map(([hash, leaf]) => ({
        hash: Buffer.from(hash, 'hex'),
        leaf,
        isErasable: this.#erasable.has(hash),
      })),
      registrations: this.#registrations,
      anchors: [...this.earlierAnchors, ...this.anchors.map(({ leaf }) => leaf)],
    };
  }

  /** The files of an archive that repeat parts of the log, by their paths. @param size the number of leaves taken */
  extracts(size: number): ReadonlyMap<string, Uint8Array> {
    const positions = this.#registrations.map((leaf) => `${leaf}\n`).join('');
    const files = new Map<string, Uint8Array>([[exportPath(size, 'registrations'), bytesOf(positions)]]);
    for (const { leaf, checkpoint, token } of this.anchors) {
      const [checkpointFile, tokenFile] = anchorPaths(leaf);
      files.set(checkpointFile, checkpoint).set(tokenFile, token);
    }
    return files;
  }

  /** Takes the leaves in the order of the log. */
  add(index: number, leaf: Uint8Array): void {
    const record = orNull(() => picker.pick(leaf));
    if (record === null) return;
    const { type } = commonOf(record);
    for (const field of bodyFields) {
      const hash = record.get(field);
      if (!(hash instanceof Uint8Array) || hash.length !== 32) continue;
      const name = hexOf(hash);
      if (!this.bodies.has(name)) this.bodies.set(name, index);
      if (type === 'subscriber') this.#erasable.add(name);
    }
    if (type === 'registration' || type === 'deregistration' || type === 'units')
      this.#registrations.push(index);
    const anchor = type === 'anchor' ? readAnchorRecord(index, leaf) : null;
    if (anchor !== null) this.anchors.push(anchor);
    if (type !== 'subscriberErased') return;
    for (const hash of fieldsOf(type, recordOf(leaf) ?? record).bodies ?? [])
      if (hash !== undefined && this.#erasable.delete(hexOf(hash))) this.bodies.delete(hexOf(hash));
  }
}
