// Original file: proto/taa/v1/audit.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { FindEntriesRequest as _taa_v1_FindEntriesRequest, FindEntriesRequest__Output as _taa_v1_FindEntriesRequest__Output } from '../../taa/v1/FindEntriesRequest.js';
import type { FindEntriesResponse as _taa_v1_FindEntriesResponse, FindEntriesResponse__Output as _taa_v1_FindEntriesResponse__Output } from '../../taa/v1/FindEntriesResponse.js';
import type { FindOwnTokenListsRequest as _taa_v1_FindOwnTokenListsRequest, FindOwnTokenListsRequest__Output as _taa_v1_FindOwnTokenListsRequest__Output } from '../../taa/v1/FindOwnTokenListsRequest.js';
import type { FindOwnTokenListsResponse as _taa_v1_FindOwnTokenListsResponse, FindOwnTokenListsResponse__Output as _taa_v1_FindOwnTokenListsResponse__Output } from '../../taa/v1/FindOwnTokenListsResponse.js';
import type { GetBodyRequest as _taa_v1_GetBodyRequest, GetBodyRequest__Output as _taa_v1_GetBodyRequest__Output } from '../../taa/v1/GetBodyRequest.js';
import type { GetBodyResponse as _taa_v1_GetBodyResponse, GetBodyResponse__Output as _taa_v1_GetBodyResponse__Output } from '../../taa/v1/GetBodyResponse.js';
import type { GetCheckpointRequest as _taa_v1_GetCheckpointRequest, GetCheckpointRequest__Output as _taa_v1_GetCheckpointRequest__Output } from '../../taa/v1/GetCheckpointRequest.js';
import type { GetCheckpointResponse as _taa_v1_GetCheckpointResponse, GetCheckpointResponse__Output as _taa_v1_GetCheckpointResponse__Output } from '../../taa/v1/GetCheckpointResponse.js';
import type { GetConsistencyProofRequest as _taa_v1_GetConsistencyProofRequest, GetConsistencyProofRequest__Output as _taa_v1_GetConsistencyProofRequest__Output } from '../../taa/v1/GetConsistencyProofRequest.js';
import type { GetConsistencyProofResponse as _taa_v1_GetConsistencyProofResponse, GetConsistencyProofResponse__Output as _taa_v1_GetConsistencyProofResponse__Output } from '../../taa/v1/GetConsistencyProofResponse.js';
import type { GetDoubtsRequest as _taa_v1_GetDoubtsRequest, GetDoubtsRequest__Output as _taa_v1_GetDoubtsRequest__Output } from '../../taa/v1/GetDoubtsRequest.js';
import type { GetDoubtsResponse as _taa_v1_GetDoubtsResponse, GetDoubtsResponse__Output as _taa_v1_GetDoubtsResponse__Output } from '../../taa/v1/GetDoubtsResponse.js';
import type { GetEntriesRequest as _taa_v1_GetEntriesRequest, GetEntriesRequest__Output as _taa_v1_GetEntriesRequest__Output } from '../../taa/v1/GetEntriesRequest.js';
import type { GetEntriesResponse as _taa_v1_GetEntriesResponse, GetEntriesResponse__Output as _taa_v1_GetEntriesResponse__Output } from '../../taa/v1/GetEntriesResponse.js';
import type { GetInclusionProofRequest as _taa_v1_GetInclusionProofRequest, GetInclusionProofRequest__Output as _taa_v1_GetInclusionProofRequest__Output } from '../../taa/v1/GetInclusionProofRequest.js';
import type { GetInclusionProofResponse as _taa_v1_GetInclusionProofResponse, GetInclusionProofResponse__Output as _taa_v1_GetInclusionProofResponse__Output } from '../../taa/v1/GetInclusionProofResponse.js';
import type { GetOwnCertificateRequest as _taa_v1_GetOwnCertificateRequest, GetOwnCertificateRequest__Output as _taa_v1_GetOwnCertificateRequest__Output } from '../../taa/v1/GetOwnCertificateRequest.js';
import type { GetOwnCertificateResponse as _taa_v1_GetOwnCertificateResponse, GetOwnCertificateResponse__Output as _taa_v1_GetOwnCertificateResponse__Output } from '../../taa/v1/GetOwnCertificateResponse.js';
import type { GetReceiptRequest as _taa_v1_GetReceiptRequest, GetReceiptRequest__Output as _taa_v1_GetReceiptRequest__Output } from '../../taa/v1/GetReceiptRequest.js';
import type { GetReceiptResponse as _taa_v1_GetReceiptResponse, GetReceiptResponse__Output as _taa_v1_GetReceiptResponse__Output } from '../../taa/v1/GetReceiptResponse.js';
import type { GetTileRequest as _taa_v1_GetTileRequest, GetTileRequest__Output as _taa_v1_GetTileRequest__Output } from '../../taa/v1/GetTileRequest.js';
import type { GetTileResponse as _taa_v1_GetTileResponse, GetTileResponse__Output as _taa_v1_GetTileResponse__Output } from '../../taa/v1/GetTileResponse.js';
import type { GetTrendRequest as _taa_v1_GetTrendRequest, GetTrendRequest__Output as _taa_v1_GetTrendRequest__Output } from '../../taa/v1/GetTrendRequest.js';
import type { GetTrendResponse as _taa_v1_GetTrendResponse, GetTrendResponse__Output as _taa_v1_GetTrendResponse__Output } from '../../taa/v1/GetTrendResponse.js';
import type { ListAuditsRequest as _taa_v1_ListAuditsRequest, ListAuditsRequest__Output as _taa_v1_ListAuditsRequest__Output } from '../../taa/v1/ListAuditsRequest.js';
import type { ListAuditsResponse as _taa_v1_ListAuditsResponse, ListAuditsResponse__Output as _taa_v1_ListAuditsResponse__Output } from '../../taa/v1/ListAuditsResponse.js';
import type { ListDoubtsRequest as _taa_v1_ListDoubtsRequest, ListDoubtsRequest__Output as _taa_v1_ListDoubtsRequest__Output } from '../../taa/v1/ListDoubtsRequest.js';
import type { ListDoubtsResponse as _taa_v1_ListDoubtsResponse, ListDoubtsResponse__Output as _taa_v1_ListDoubtsResponse__Output } from '../../taa/v1/ListDoubtsResponse.js';
import type { ListStandingTimesRequest as _taa_v1_ListStandingTimesRequest, ListStandingTimesRequest__Output as _taa_v1_ListStandingTimesRequest__Output } from '../../taa/v1/ListStandingTimesRequest.js';
import type { ListStandingTimesResponse as _taa_v1_ListStandingTimesResponse, ListStandingTimesResponse__Output as _taa_v1_ListStandingTimesResponse__Output } from '../../taa/v1/ListStandingTimesResponse.js';
import type { TailRequest as _taa_v1_TailRequest, TailRequest__Output as _taa_v1_TailRequest__Output } from '../../taa/v1/TailRequest.js';
import type { TailResponse as _taa_v1_TailResponse, TailResponse__Output as _taa_v1_TailResponse__Output } from '../../taa/v1/TailResponse.js';

export interface LogServiceClient extends grpc.Client {
  /**
   * Leaves by what they are about, as complete as ListAudits.
   */
  FindEntries(argument: _taa_v1_FindEntriesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  FindEntries(argument: _taa_v1_FindEntriesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  FindEntries(argument: _taa_v1_FindEntriesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  FindEntries(argument: _taa_v1_FindEntriesRequest, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Leaves by what they are about, as complete as ListAudits.
   */
  findEntries(argument: _taa_v1_FindEntriesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  findEntries(argument: _taa_v1_FindEntriesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  findEntries(argument: _taa_v1_FindEntriesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  findEntries(argument: _taa_v1_FindEntriesRequest, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The token lists of the calling device, by the times of their tokens. Only a node that holds every committed record answers, so a list
   * that no page has is not in the log.
   */
  FindOwnTokenLists(argument: _taa_v1_FindOwnTokenListsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_FindOwnTokenListsResponse__Output>): grpc.ClientUnaryCall;
  FindOwnTokenLists(argument: _taa_v1_FindOwnTokenListsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_FindOwnTokenListsResponse__Output>): grpc.ClientUnaryCall;
  FindOwnTokenLists(argument: _taa_v1_FindOwnTokenListsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_FindOwnTokenListsResponse__Output>): grpc.ClientUnaryCall;
  FindOwnTokenLists(argument: _taa_v1_FindOwnTokenListsRequest, callback: grpc.requestCallback<_taa_v1_FindOwnTokenListsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The token lists of the calling device, by the times of their tokens. Only a node that holds every committed record answers, so a list
   * that no page has is not in the log.
   */
  findOwnTokenLists(argument: _taa_v1_FindOwnTokenListsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_FindOwnTokenListsResponse__Output>): grpc.ClientUnaryCall;
  findOwnTokenLists(argument: _taa_v1_FindOwnTokenListsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_FindOwnTokenListsResponse__Output>): grpc.ClientUnaryCall;
  findOwnTokenLists(argument: _taa_v1_FindOwnTokenListsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_FindOwnTokenListsResponse__Output>): grpc.ClientUnaryCall;
  findOwnTokenLists(argument: _taa_v1_FindOwnTokenListsRequest, callback: grpc.requestCallback<_taa_v1_FindOwnTokenListsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * A leaf's detached body.
   */
  GetBody(argument: _taa_v1_GetBodyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  GetBody(argument: _taa_v1_GetBodyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  GetBody(argument: _taa_v1_GetBodyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  GetBody(argument: _taa_v1_GetBodyRequest, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  /**
   * A leaf's detached body.
   */
  getBody(argument: _taa_v1_GetBodyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  getBody(argument: _taa_v1_GetBodyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  getBody(argument: _taa_v1_GetBodyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  getBody(argument: _taa_v1_GetBodyRequest, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The newest published checkpoint that covers at least `min_size` leaves, which must be in this node's log. The call waits for
   * one until its deadline.
   */
  GetCheckpoint(argument: _taa_v1_GetCheckpointRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  GetCheckpoint(argument: _taa_v1_GetCheckpointRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  GetCheckpoint(argument: _taa_v1_GetCheckpointRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  GetCheckpoint(argument: _taa_v1_GetCheckpointRequest, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The newest published checkpoint that covers at least `min_size` leaves, which must be in this node's log. The call waits for
   * one until its deadline.
   */
  getCheckpoint(argument: _taa_v1_GetCheckpointRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  getCheckpoint(argument: _taa_v1_GetCheckpointRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  getCheckpoint(argument: _taa_v1_GetCheckpointRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  getCheckpoint(argument: _taa_v1_GetCheckpointRequest, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Proves that the log at one size is a continuation of the log at a smaller size.
   */
  GetConsistencyProof(argument: _taa_v1_GetConsistencyProofRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetConsistencyProofResponse__Output>): grpc.ClientUnaryCall;
  GetConsistencyProof(argument: _taa_v1_GetConsistencyProofRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetConsistencyProofResponse__Output>): grpc.ClientUnaryCall;
  GetConsistencyProof(argument: _taa_v1_GetConsistencyProofRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetConsistencyProofResponse__Output>): grpc.ClientUnaryCall;
  GetConsistencyProof(argument: _taa_v1_GetConsistencyProofRequest, callback: grpc.requestCallback<_taa_v1_GetConsistencyProofResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Proves that the log at one size is a continuation of the log at a smaller size.
   */
  getConsistencyProof(argument: _taa_v1_GetConsistencyProofRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetConsistencyProofResponse__Output>): grpc.ClientUnaryCall;
  getConsistencyProof(argument: _taa_v1_GetConsistencyProofRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetConsistencyProofResponse__Output>): grpc.ClientUnaryCall;
  getConsistencyProof(argument: _taa_v1_GetConsistencyProofRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetConsistencyProofResponse__Output>): grpc.ClientUnaryCall;
  getConsistencyProof(argument: _taa_v1_GetConsistencyProofRequest, callback: grpc.requestCallback<_taa_v1_GetConsistencyProofResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The doubts file of a device. Its date is at most a second old for staff, and a minute for others; without a quorum it can be
   * older. A client can ask only for its own device.
   */
  GetDoubts(argument: _taa_v1_GetDoubtsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  GetDoubts(argument: _taa_v1_GetDoubtsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  GetDoubts(argument: _taa_v1_GetDoubtsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  GetDoubts(argument: _taa_v1_GetDoubtsRequest, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The doubts file of a device. Its date is at most a second old for staff, and a minute for others; without a quorum it can be
   * older. A client can ask only for its own device.
   */
  getDoubts(argument: _taa_v1_GetDoubtsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  getDoubts(argument: _taa_v1_GetDoubtsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  getDoubts(argument: _taa_v1_GetDoubtsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  getDoubts(argument: _taa_v1_GetDoubtsRequest, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Leaves as stored: as many as were asked for or, if those are too large for one message, fewer, but at least one.
   */
  GetEntries(argument: _taa_v1_GetEntriesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetEntriesResponse__Output>): grpc.ClientUnaryCall;
  GetEntries(argument: _taa_v1_GetEntriesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetEntriesResponse__Output>): grpc.ClientUnaryCall;
  GetEntries(argument: _taa_v1_GetEntriesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetEntriesResponse__Output>): grpc.ClientUnaryCall;
  GetEntries(argument: _taa_v1_GetEntriesRequest, callback: grpc.requestCallback<_taa_v1_GetEntriesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Leaves as stored: as many as were asked for or, if those are too large for one message, fewer, but at least one.
   */
  getEntries(argument: _taa_v1_GetEntriesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetEntriesResponse__Output>): grpc.ClientUnaryCall;
  getEntries(argument: _taa_v1_GetEntriesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetEntriesResponse__Output>): grpc.ClientUnaryCall;
  getEntries(argument: _taa_v1_GetEntriesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetEntriesResponse__Output>): grpc.ClientUnaryCall;
  getEntries(argument: _taa_v1_GetEntriesRequest, callback: grpc.requestCallback<_taa_v1_GetEntriesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Proves that a leaf is in the log.
   */
  GetInclusionProof(argument: _taa_v1_GetInclusionProofRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  GetInclusionProof(argument: _taa_v1_GetInclusionProofRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  GetInclusionProof(argument: _taa_v1_GetInclusionProofRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  GetInclusionProof(argument: _taa_v1_GetInclusionProofRequest, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Proves that a leaf is in the log.
   */
  getInclusionProof(argument: _taa_v1_GetInclusionProofRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  getInclusionProof(argument: _taa_v1_GetInclusionProofRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  getInclusionProof(argument: _taa_v1_GetInclusionProofRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  getInclusionProof(argument: _taa_v1_GetInclusionProofRequest, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The caller's newest TLS certificate.
   */
  GetOwnCertificate(argument: _taa_v1_GetOwnCertificateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetOwnCertificateResponse__Output>): grpc.ClientUnaryCall;
  GetOwnCertificate(argument: _taa_v1_GetOwnCertificateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetOwnCertificateResponse__Output>): grpc.ClientUnaryCall;
  GetOwnCertificate(argument: _taa_v1_GetOwnCertificateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetOwnCertificateResponse__Output>): grpc.ClientUnaryCall;
  GetOwnCertificate(argument: _taa_v1_GetOwnCertificateRequest, callback: grpc.requestCallback<_taa_v1_GetOwnCertificateResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The caller's newest TLS certificate.
   */
  getOwnCertificate(argument: _taa_v1_GetOwnCertificateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetOwnCertificateResponse__Output>): grpc.ClientUnaryCall;
  getOwnCertificate(argument: _taa_v1_GetOwnCertificateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetOwnCertificateResponse__Output>): grpc.ClientUnaryCall;
  getOwnCertificate(argument: _taa_v1_GetOwnCertificateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetOwnCertificateResponse__Output>): grpc.ClientUnaryCall;
  getOwnCertificate(argument: _taa_v1_GetOwnCertificateRequest, callback: grpc.requestCallback<_taa_v1_GetOwnCertificateResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The receipt bundle of a certificate, with proofs for the newest published checkpoint.
   */
  GetReceipt(argument: _taa_v1_GetReceiptRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  GetReceipt(argument: _taa_v1_GetReceiptRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  GetReceipt(argument: _taa_v1_GetReceiptRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  GetReceipt(argument: _taa_v1_GetReceiptRequest, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The receipt bundle of a certificate, with proofs for the newest published checkpoint.
   */
  getReceipt(argument: _taa_v1_GetReceiptRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  getReceipt(argument: _taa_v1_GetReceiptRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  getReceipt(argument: _taa_v1_GetReceiptRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  getReceipt(argument: _taa_v1_GetReceiptRequest, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * A C2SP tile: up to 256 hashes of one level.
   */
  GetTile(argument: _taa_v1_GetTileRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTileResponse__Output>): grpc.ClientUnaryCall;
  GetTile(argument: _taa_v1_GetTileRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetTileResponse__Output>): grpc.ClientUnaryCall;
  GetTile(argument: _taa_v1_GetTileRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTileResponse__Output>): grpc.ClientUnaryCall;
  GetTile(argument: _taa_v1_GetTileRequest, callback: grpc.requestCallback<_taa_v1_GetTileResponse__Output>): grpc.ClientUnaryCall;
  /**
   * A C2SP tile: up to 256 hashes of one level.
   */
  getTile(argument: _taa_v1_GetTileRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTileResponse__Output>): grpc.ClientUnaryCall;
  getTile(argument: _taa_v1_GetTileRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetTileResponse__Output>): grpc.ClientUnaryCall;
  getTile(argument: _taa_v1_GetTileRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTileResponse__Output>): grpc.ClientUnaryCall;
  getTile(argument: _taa_v1_GetTileRequest, callback: grpc.requestCallback<_taa_v1_GetTileResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The audits of a device, or the comparisons of a node's clock with its references, summed up in steps of time; as complete as ListAudits.
   */
  GetTrend(argument: _taa_v1_GetTrendRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  GetTrend(argument: _taa_v1_GetTrendRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  GetTrend(argument: _taa_v1_GetTrendRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  GetTrend(argument: _taa_v1_GetTrendRequest, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The audits of a device, or the comparisons of a node's clock with its references, summed up in steps of time; as complete as ListAudits.
   */
  getTrend(argument: _taa_v1_GetTrendRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  getTrend(argument: _taa_v1_GetTrendRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  getTrend(argument: _taa_v1_GetTrendRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  getTrend(argument: _taa_v1_GetTrendRequest, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The audits of one device, oldest first. The answer is complete up to `size`, or there is none: a node that is still preparing its
   * index answers CATCHING_UP.
   */
  ListAudits(argument: _taa_v1_ListAuditsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  ListAudits(argument: _taa_v1_ListAuditsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  ListAudits(argument: _taa_v1_ListAuditsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  ListAudits(argument: _taa_v1_ListAuditsRequest, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The audits of one device, oldest first. The answer is complete up to `size`, or there is none: a node that is still preparing its
   * index answers CATCHING_UP.
   */
  listAudits(argument: _taa_v1_ListAuditsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  listAudits(argument: _taa_v1_ListAuditsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  listAudits(argument: _taa_v1_ListAuditsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  listAudits(argument: _taa_v1_ListAuditsRequest, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * All doubts that the cluster keeps.
   */
  ListDoubts(argument: _taa_v1_ListDoubtsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  ListDoubts(argument: _taa_v1_ListDoubtsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  ListDoubts(argument: _taa_v1_ListDoubtsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  ListDoubts(argument: _taa_v1_ListDoubtsRequest, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * All doubts that the cluster keeps.
   */
  listDoubts(argument: _taa_v1_ListDoubtsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  listDoubts(argument: _taa_v1_ListDoubtsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  listDoubts(argument: _taa_v1_ListDoubtsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  listDoubts(argument: _taa_v1_ListDoubtsRequest, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The cluster times that may have stood still during an outage of the clocks. A node that is still preparing its index answers CATCHING_UP.
   */
  ListStandingTimes(argument: _taa_v1_ListStandingTimesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  ListStandingTimes(argument: _taa_v1_ListStandingTimesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  ListStandingTimes(argument: _taa_v1_ListStandingTimesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  ListStandingTimes(argument: _taa_v1_ListStandingTimesRequest, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The cluster times that may have stood still during an outage of the clocks. A node that is still preparing its index answers CATCHING_UP.
   */
  listStandingTimes(argument: _taa_v1_ListStandingTimesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  listStandingTimes(argument: _taa_v1_ListStandingTimesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  listStandingTimes(argument: _taa_v1_ListStandingTimesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  listStandingTimes(argument: _taa_v1_ListStandingTimesRequest, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * All leaves from an index on, then new ones as they are appended on this node.
   */
  Tail(argument: _taa_v1_TailRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_taa_v1_TailResponse__Output>;
  Tail(argument: _taa_v1_TailRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_taa_v1_TailResponse__Output>;
  /**
   * All leaves from an index on, then new ones as they are appended on this node.
   */
  tail(argument: _taa_v1_TailRequest, metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientReadableStream<_taa_v1_TailResponse__Output>;
  tail(argument: _taa_v1_TailRequest, options?: grpc.CallOptions): grpc.ClientReadableStream<_taa_v1_TailResponse__Output>;
  
}

export interface LogServiceHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Leaves by what they are about, as complete as ListAudits.
   */
  FindEntries: grpc.handleUnaryCall<_taa_v1_FindEntriesRequest__Output, _taa_v1_FindEntriesResponse>;
  
  /**
   * The token lists of the calling device, by the times of their tokens. Only a node that holds every committed record answers, so a list
   * that no page has is not in the log.
   */
  FindOwnTokenLists: grpc.handleUnaryCall<_taa_v1_FindOwnTokenListsRequest__Output, _taa_v1_FindOwnTokenListsResponse>;
  
  /**
   * A leaf's detached body.
   */
  GetBody: grpc.handleUnaryCall<_taa_v1_GetBodyRequest__Output, _taa_v1_GetBodyResponse>;
  
  /**
   * The newest published checkpoint that covers at least `min_size` leaves, which must be in this node's log. The call waits for
   * one until its deadline.
   */
  GetCheckpoint: grpc.handleUnaryCall<_taa_v1_GetCheckpointRequest__Output, _taa_v1_GetCheckpointResponse>;
  
  /**
   * Proves that the log at one size is a continuation of the log at a smaller size.
   */
  GetConsistencyProof: grpc.handleUnaryCall<_taa_v1_GetConsistencyProofRequest__Output, _taa_v1_GetConsistencyProofResponse>;
  
  /**
   * The doubts file of a device. Its date is at most a second old for staff, and a minute for others; without a quorum it can be
   * older. A client can ask only for its own device.
   */
  GetDoubts: grpc.handleUnaryCall<_taa_v1_GetDoubtsRequest__Output, _taa_v1_GetDoubtsResponse>;
  
  /**
   * Leaves as stored: as many as were asked for or, if those are too large for one message, fewer, but at least one.
   */
  GetEntries: grpc.handleUnaryCall<_taa_v1_GetEntriesRequest__Output, _taa_v1_GetEntriesResponse>;
  
  /**
   * Proves that a leaf is in the log.
   */
  GetInclusionProof: grpc.handleUnaryCall<_taa_v1_GetInclusionProofRequest__Output, _taa_v1_GetInclusionProofResponse>;
  
  /**
   * The caller's newest TLS certificate.
   */
  GetOwnCertificate: grpc.handleUnaryCall<_taa_v1_GetOwnCertificateRequest__Output, _taa_v1_GetOwnCertificateResponse>;
  
  /**
   * The receipt bundle of a certificate, with proofs for the newest published checkpoint.
   */
  GetReceipt: grpc.handleUnaryCall<_taa_v1_GetReceiptRequest__Output, _taa_v1_GetReceiptResponse>;
  
  /**
   * A C2SP tile: up to 256 hashes of one level.
   */
  GetTile: grpc.handleUnaryCall<_taa_v1_GetTileRequest__Output, _taa_v1_GetTileResponse>;
  
  /**
   * The audits of a device, or the comparisons of a node's clock with its references, summed up in steps of time; as complete as ListAudits.
   */
  GetTrend: grpc.handleUnaryCall<_taa_v1_GetTrendRequest__Output, _taa_v1_GetTrendResponse>;
  
  /**
   * The audits of one device, oldest first. The answer is complete up to `size`, or there is none: a node that is still preparing its
   * index answers CATCHING_UP.
   */
  ListAudits: grpc.handleUnaryCall<_taa_v1_ListAuditsRequest__Output, _taa_v1_ListAuditsResponse>;
  
  /**
   * All doubts that the cluster keeps.
   */
  ListDoubts: grpc.handleUnaryCall<_taa_v1_ListDoubtsRequest__Output, _taa_v1_ListDoubtsResponse>;
  
  /**
   * The cluster times that may have stood still during an outage of the clocks. A node that is still preparing its index answers CATCHING_UP.
   */
  ListStandingTimes: grpc.handleUnaryCall<_taa_v1_ListStandingTimesRequest__Output, _taa_v1_ListStandingTimesResponse>;
  
  /**
   * All leaves from an index on, then new ones as they are appended on this node.
   */
  Tail: grpc.handleServerStreamingCall<_taa_v1_TailRequest__Output, _taa_v1_TailResponse>;
  
}

export interface LogServiceDefinition extends grpc.ServiceDefinition {
  FindEntries: MethodDefinition<_taa_v1_FindEntriesRequest, _taa_v1_FindEntriesResponse, _taa_v1_FindEntriesRequest__Output, _taa_v1_FindEntriesResponse__Output>
  FindOwnTokenLists: MethodDefinition<_taa_v1_FindOwnTokenListsRequest, _taa_v1_FindOwnTokenListsResponse, _taa_v1_FindOwnTokenListsRequest__Output, _taa_v1_FindOwnTokenListsResponse__Output>
  GetBody: MethodDefinition<_taa_v1_GetBodyRequest, _taa_v1_GetBodyResponse, _taa_v1_GetBodyRequest__Output, _taa_v1_GetBodyResponse__Output>
  GetCheckpoint: MethodDefinition<_taa_v1_GetCheckpointRequest, _taa_v1_GetCheckpointResponse, _taa_v1_GetCheckpointRequest__Output, _taa_v1_GetCheckpointResponse__Output>
  GetConsistencyProof: MethodDefinition<_taa_v1_GetConsistencyProofRequest, _taa_v1_GetConsistencyProofResponse, _taa_v1_GetConsistencyProofRequest__Output, _taa_v1_GetConsistencyProofResponse__Output>
  GetDoubts: MethodDefinition<_taa_v1_GetDoubtsRequest, _taa_v1_GetDoubtsResponse, _taa_v1_GetDoubtsRequest__Output, _taa_v1_GetDoubtsResponse__Output>
  GetEntries: MethodDefinition<_taa_v1_GetEntriesRequest, _taa_v1_GetEntriesResponse, _taa_v1_GetEntriesRequest__Output, _taa_v1_GetEntriesResponse__Output>
  GetInclusionProof: MethodDefinition<_taa_v1_GetInclusionProofRequest, _taa_v1_GetInclusionProofResponse, _taa_v1_GetInclusionProofRequest__Output, _taa_v1_GetInclusionProofResponse__Output>
  GetOwnCertificate: MethodDefinition<_taa_v1_GetOwnCertificateRequest, _taa_v1_GetOwnCertificateResponse, _taa_v1_GetOwnCertificateRequest__Output, _taa_v1_GetOwnCertificateResponse__Output>
  GetReceipt: MethodDefinition<_taa_v1_GetReceiptRequest, _taa_v1_GetReceiptResponse, _taa_v1_GetReceiptRequest__Output, _taa_v1_GetReceiptResponse__Output>
  GetTile: MethodDefinition<_taa_v1_GetTileRequest, _taa_v1_GetTileResponse, _taa_v1_GetTileRequest__Output, _taa_v1_GetTileResponse__Output>
  GetTrend: MethodDefinition<_taa_v1_GetTrendRequest, _taa_v1_GetTrendResponse, _taa_v1_GetTrendRequest__Output, _taa_v1_GetTrendResponse__Output>
  ListAudits: MethodDefinition<_taa_v1_ListAuditsRequest, _taa_v1_ListAuditsResponse, _taa_v1_ListAuditsRequest__Output, _taa_v1_ListAuditsResponse__Output>
  ListDoubts: MethodDefinition<_taa_v1_ListDoubtsRequest, _taa_v1_ListDoubtsResponse, _taa_v1_ListDoubtsRequest__Output, _taa_v1_ListDoubtsResponse__Output>
  ListStandingTimes: MethodDefinition<_taa_v1_ListStandingTimesRequest, _taa_v1_ListStandingTimesResponse, _taa_v1_ListStandingTimesRequest__Output, _taa_v1_ListStandingTimesResponse__Output>
  Tail: MethodDefinition<_taa_v1_TailRequest, _taa_v1_TailResponse, _taa_v1_TailRequest__Output, _taa_v1_TailResponse__Output>
}
