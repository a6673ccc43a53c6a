/**
 * The worker thread that reads and checks the credentials of a running node. Decrypting three keys takes most of a second, during which a
 * leader would miss its heartbeats.
 */

import { parentPort, workerData } from 'node:worker_threads';
import type { TlsMaterial } from '#platform/pki/tls.js';
import type { Genesis } from '#evidence/genesis.js';
import type { NodeConfig } from '../config/index.js';
import { readIssuingFiles, openCredentials, openKeys, type IssuingFiles } from './credentials.js';
import { operatorMessage } from '#platform/program/failure.js';

export interface CredentialsRequest {
  readonly config: NodeConfig;
  readonly genesis: Genesis;
}

export type CredentialsAnswer = { readonly tls: TlsMaterial } | { readonly problem: string };

/** A request for the issuing keys only. */
export interface IssuingKeysRequest {
  readonly issuingOf: NodeConfig;
}

export type IssuingAnswer = IssuingFiles | { readonly problem: string };

function answer(request: CredentialsRequest | IssuingKeysRequest): CredentialsAnswer | IssuingAnswer {
  try {
    if ('issuingOf' in request) return readIssuingFiles(openKeys(request.issuingOf));
    return { tls: openCredentials(request.config, request.genesis).tls };
  } catch (error) {
    return { problem: operatorMessage(error) };
  }
}

parentPort?.postMessage(answer(workerData as CredentialsRequest | IssuingKeysRequest));
