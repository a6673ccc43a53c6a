// Original file: proto/taa/v1/register.proto

import type { EntryDocument as _taa_v1_EntryDocument, EntryDocument__Output as _taa_v1_EntryDocument__Output } from '../../taa/v1/EntryDocument.js';
import type { Long } from '@grpc/proto-loader';

export interface RegisterEntry {
  /**
   * 1, 2, 3 … in the order in which entries were opened.
   */
  'number'?: (number | string | Long);
  /**
   * Its kind, e.g. fire-resistance or incident.
   */
  'kind'?: (string);
  /**
   * Its stage, one of its kind's.
   */
  'stage'?: (string);
  /**
   * The entry to which it belongs; 0 if there is none.
   */
  'of'?: (number | string | Long);
  /**
   * The sites that it is about; none: the whole TAA.
   */
  'sites'?: (string)[];
  /**
   * Opaque ids of the subscribers that it is about.
   */
  'subscribers'?: (string)[];
  /**
   * Registered name of the person responsible; empty if there is none.
   */
  'responsible'?: (string);
  /**
   * First day on which it is valid, counted from 1970-01-01; 0 if none is named.
   */
  'fromDay'?: (number);
  /**
   * Last day on which it is valid, counted likewise; 0 if none is named.
   */
  'untilDay'?: (number);
  /**
   * The day by which the next step has to be taken, counted likewise; 0 if none is named.
   */
  'dueDay'?: (number);
  /**
   * Who may read its documents: team, auditors, subscribers or everybody, each with those before.
   */
  'readers'?: (string);
  /**
   * Its documents.
   */
  'documents'?: (_taa_v1_EntryDocument)[];
  /**
   * Salted hash of its texts, 32 bytes, by which they can be erased; empty if it has none.
   */
  'texts'?: (Buffer | Uint8Array | string);
  /**
   * The texts are not on the called node, or were erased: the next three fields are empty.
   */
  'textsMissing'?: (boolean);
  /**
   * What it is called.
   */
  'title'?: (string);
  /**
   * People who are responsible or took part, and are not registered with the cluster.
   */
  'people'?: (string);
  /**
   * Whatever else was written.
   */
  'note'?: (string);
  /**
   * Leaf index of the record that opened it.
   */
  'openedLeaf'?: (number | string | Long);
  /**
   * Leaf index of the record of its last step.
   */
  'changedLeaf'?: (number | string | Long);
  /**
   * Cluster time at which it was closed. Unit: TAI ns since 1970-01-01T00:00:00 TAI; 0 while it is open.
   */
  'closedTaiNs'?: (number | string | Long);
  /**
   * Since when an incident lasts. Unit: TAI ns since 1970-01-01T00:00:00 TAI; 0 for other entries.
   */
  'sinceTaiNs'?: (number | string | Long);
  /**
   * When an incident is expected to be over. Unit: the same; 0 if nobody said so.
   */
  'expectedTaiNs'?: (number | string | Long);
  /**
   * How it ended: done, replaced or mistaken; empty while it is open.
   */
  'outcome'?: (string);
}

export interface RegisterEntry__Output {
  /**
   * 1, 2, 3 … in the order in which entries were opened.
   */
  'number': (string);
  /**
   * Its kind, e.g. fire-resistance or incident.
   */
  'kind': (string);
  /**
   * Its stage, one of its kind's.
   */
  'stage': (string);
  /**
   * The entry to which it belongs; 0 if there is none.
   */
  'of': (string);
  /**
   * The sites that it is about; none: the whole TAA.
   */
  'sites': (string)[];
  /**
   * Opaque ids of the subscribers that it is about.
   */
  'subscribers': (string)[];
  /**
   * Registered name of the person responsible; empty if there is none.
   */
  'responsible': (string);
  /**
   * First day on which it is valid, counted from 1970-01-01; 0 if none is named.
   */
  'fromDay': (number);
  /**
   * Last day on which it is valid, counted likewise; 0 if none is named.
   */
  'untilDay': (number);
  /**
   * The day by which the next step has to be taken, counted likewise; 0 if none is named.
   */
  'dueDay': (number);
  /**
   * Who may read its documents: team, auditors, subscribers or everybody, each with those before.
   */
  'readers': (string);
  /**
   * Its documents.
   */
  'documents': (_taa_v1_EntryDocument__Output)[];
  /**
   * Salted hash of its texts, 32 bytes, by which they can be erased; empty if it has none.
   */
  'texts': (Buffer);
  /**
   * The texts are not on the called node, or were erased: the next three fields are empty.
   */
  'textsMissing': (boolean);
  /**
   * What it is called.
   */
  'title': (string);
  /**
   * People who are responsible or took part, and are not registered with the cluster.
   */
  'people': (string);
  /**
   * Whatever else was written.
   */
  'note': (string);
  /**
   * Leaf index of the record that opened it.
   */
  'openedLeaf': (string);
  /**
   * Leaf index of the record of its last step.
   */
  'changedLeaf': (string);
  /**
   * Cluster time at which it was closed. Unit: TAI ns since 1970-01-01T00:00:00 TAI; 0 while it is open.
   */
  'closedTaiNs': (string);
  /**
   * Since when an incident lasts. Unit: TAI ns since 1970-01-01T00:00:00 TAI; 0 for other entries.
   */
  'sinceTaiNs': (string);
  /**
   * When an incident is expected to be over. Unit: the same; 0 if nobody said so.
   */
  'expectedTaiNs': (string);
  /**
   * How it ended: done, replaced or mistaken; empty while it is open.
   */
  'outcome': (string);
}
