/**
 * Checks the windows of token lists, and the recording units that records name (src/evidence/token-lists.ts). The keys in a device's list of
 * units are not checked, because that list is a detached body and may have been erased.
 */

import { commonOf } from '#state-machine/records/index.js';
import { hexOf } from '#base/bytes.js';
import type { CborMap } from '#base/cbor.js';
import {
  certifyingAfter,
  recordingKeysIn,
  tokenCount,
  tokenListIn,
  windowEnd,
  windowStart,
  type Certifying,
} from '#evidence/token-lists.js';

interface Followed {
  /** Its recording keys, joined. */
  recording: string;
  /** Between an order for its units and the record of that change: the keys that the order made recording ones. */
  ordered: readonly string[] | null;
  /** Null before its first recording unit. */
  certifiedAt: bigint | null;
}

export class TokenListsInLog {
  private readonly devices = new Map<string, Followed>();
  private readonly recordingKeys = new Set<string>();
  private certifying: Certifying | undefined;

  /** Takes each certificate from the version on in which outages pause the two days for a list. */
  certified(record: CborMap): void {
    this.certifying = certifyingAfter(this.certifying, timeOf(record));
  }

  /** @param leaseEnd no lease of the device lasts longer; null if the log does not show that @returns what is wrong with this record, or null */
  inspect(
    type: string,
    device: string,
    record: CborMap,
    leaseEnd: bigint | null,
    version: number,
  ): string | null {
    const known = this.devices.get(device) ?? { recording: '', ordered: null, certifiedAt: null };
    this.devices.set(device, known);
    if (type === 'units') {
      known.ordered = keysIn(record);
      for (const key of known.ordered) this.recordingKeys.add(key);
    }
    if (type === 'certificate' && known.certifiedAt !== null) known.certifiedAt = timeOf(record);
    if ((type === 'measurement' || type === 'standing') && !this.#followUnits(known, record))
      return `this ${type} record and the earlier records disagree on which units of ${device} record their tokens`;
    return type === 'tokenList' ? listFault(known, this.certifying, record, leaseEnd, version) : null;
  }

  #followUnits(known: Followed, record: CborMap): boolean {
    const keys = keysIn(record);
    const { ordered, recording } = known;
    known.recording = keys.join();
    known.ordered = null;
    if (keys.length > 0) known.certifiedAt ??= timeOf(record);
    if (ordered === null) return known.recording === recording;
    return ordered.every((key) => keys.includes(key)) && keys.every((key) => this.recordingKeys.has(key));
  }
}

const keysIn = (record: CborMap): readonly string[] => recordingKeysIn(record).map((key) => hexOf(key));

const timeOf = (record: CborMap): bigint => commonOf(record).time ?? 0n;

function listFault(
  { certifiedAt }: Followed,
  certifying: Certifying | undefined,
  record: CborMap,
  leaseEnd: bigint | null,
  version: number,
): string | null {
  const list = tokenListIn(record);
  if (list === null) return 'the tokenList record cannot be read';
  const { device, time, since, until } = list;
  if (certifiedAt === null) return `${device} has never had a unit that records its tokens`;
  if (list.count !== tokenCount(list, version))
    return `the tokenList of ${device} has another number of hashes than it says`;
  return since === windowStart(certifiedAt, certifying, time) && until <= windowEnd(leaseEnd ?? until, time)
    ? null
    : `the window of the tokenList does not follow from the certificates of ${device}`;
}
