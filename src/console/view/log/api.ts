/** The API of the Log page. */

import { fileRoute, route, type EmptyQuery } from '../api.js';

/** Empty: any. */
export const filterNames = ['type', 'device', 'node', 'person', 'until'] as const;
export type Filter = Readonly<Record<(typeof filterNames)[number], string>>;

/** The values that the filters offer. */
export interface FilterOptions {
  readonly types: readonly string[];
  readonly nodes: readonly string[];
  readonly people: readonly string[];
  readonly devices: readonly { readonly id: string; readonly name: string }[];
}

export interface LogRecord {
  readonly leaf: number;
  readonly type: string;
  /** The English description of the record type; empty for an unknown type. */
  readonly says: string;
  /** Null before the cluster had a time. */
  readonly time: string | null;
  /** Present if cluster time may have stood still at `time`. */
  readonly isFrozen?: true;
  /** For a stop that was recorded late: the time from which it was certainly in force. */
  readonly inForceSince?: string;
  /** By path, such as `judgement.low`; long bytes are cut. */
  readonly fields: Readonly<Record<string, string | undefined>>;
}

/** Bytes are Base64. */
export interface Proof {
  readonly genesis: string;
  /** True if the user supplied the genesis; otherwise it comes from the node that is being verified. */
  readonly isOwnGenesis: boolean;
  readonly checkpoint: string;
  readonly members: string;
  readonly path: readonly string[];
}

/** No published checkpoint covers the record. */
export interface Unpublished {
  readonly unpublished: 'noTime' | 'other';
}

export type ProofVerdict =
  | {
      readonly ok: true;
      readonly size: number;
      readonly root: string;
      readonly signers: readonly string[];
      readonly genesis: string;
      /** The nodes that went on alone after the others were lost. */
      readonly recovered: readonly string[];
    }
  | { readonly ok: false; readonly detail: string };

export const filterOptions = route<EmptyQuery, FilterOptions>('log/known');

/** Finds records, newest first. `end` is the exclusive upper leaf (0: the end of the log); `older` is the next page's `end` (0: none). */
export const findRecords = route<
  Filter & { readonly end: number },
  {
    readonly records: readonly LogRecord[];
    readonly older: number;
    readonly size: number;
    /** Set if `until` is not a valid time. The form stays visible, so that the user can correct it. */
    readonly fault?: true;
  }
>('log/find');

export const oneRecord = route<
  { readonly leaf: number },
  LogRecord & { readonly bytes: string; readonly years: number | null }
>('log/record');

export const proofOf = route<{ readonly leaf: number }, Proof | Unpublished>('log/proof');
export const proofFile = fileRoute<{ readonly leaf: number }>('log/proof-file');
