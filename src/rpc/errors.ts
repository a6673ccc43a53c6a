/** Converts errors to gRPC statuses. RpcError itself is in src/platform/wire, because clients use it too. */

import { Metadata, status, type StatusObject } from '@grpc/grpc-js';
import { reasonInfo } from '#platform/wire/reasons.js';
import { RpcError } from '#platform/wire/rpc-error.js';
import { statusDetailsKey } from '#platform/wire/encoding/status-details.js';

/** The gRPC status of an error: code, a message with reason and remedy, and details that programs can read. */
export function statusOf(caught: unknown): StatusObject {
  const error = RpcError.from(caught);
  const metadata = new Metadata();
  metadata.set(statusDetailsKey, error.encodeDetails());
  return { code: status[reasonInfo(error.reason).status], details: error.message, metadata };
}
