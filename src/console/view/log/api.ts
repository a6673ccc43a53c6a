/** The Log page and its server. */

import { fileRoute, route, type Nothing } from '../api.js';

/** Empty: any. */
export const filterNames = ['type', 'device', 'node', 'person', 'until'] as const;
export type Filter = Readonly<Record<(typeof filterNames)[number], string>>;

/** What can be asked for. */
export interface Known {
  readonly types: readonly string[];
  readonly nodes: readonly string[];
  readonly people: readonly string[];
  readonly devices: readonly { readonly id: string; readonly name: string }[];
}

export interface LogRecord {
  readonly leaf: number;
  readonly type: string;
  /** What every record of this type says, in English; empty for a type of a later program. */
  readonly says: string;
  /** Null before the cluster had a time. */
  readonly time: string | null;
  /** By path, such as `judgement.low`; long bytes are cut. */
  readonly fields: Readonly<Record<string, string | undefined>>;
}

/** Bytes are Base64. */
export interface Proof {
  readonly genesis: string;
  /** The person named the genesis; otherwise it is that of the node whose word is to be verified. */
  readonly isOwnGenesis: boolean;
  readonly checkpoint: string;
  readonly members: string;
  readonly path: readonly string[];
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

export const known = route<Nothing, Known>('log/known');

/** Newest first. `end` and `older`: the leaf behind the last one looked at; 0 for the end of the log, and for none. */
export const findRecords = route<
  Filter & { readonly end: number },
  {
    readonly records: readonly LogRecord[];
    readonly older: number;
    readonly size: number;
    /** `until` is no time. The page stays, so that it can be corrected. */
    readonly fault?: true;
  }
>('log/find');

export const oneRecord = route<
  { readonly leaf: number },
  LogRecord & { readonly bytes: string; readonly years: number | null }
>('log/record');

export const proofOf = route<{ readonly leaf: number }, Proof>('log/proof');
export const proofFile = fileRoute<{ readonly leaf: number }>('log/proof-file');
