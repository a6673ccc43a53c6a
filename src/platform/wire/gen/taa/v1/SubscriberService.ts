// Original file: proto/taa/v1/subscriber.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { FindEntriesRequest as _taa_v1_FindEntriesRequest, FindEntriesRequest__Output as _taa_v1_FindEntriesRequest__Output } from '../../taa/v1/FindEntriesRequest.js';
import type { FindEntriesResponse as _taa_v1_FindEntriesResponse, FindEntriesResponse__Output as _taa_v1_FindEntriesResponse__Output } from '../../taa/v1/FindEntriesResponse.js';
import type { GetBodyRequest as _taa_v1_GetBodyRequest, GetBodyRequest__Output as _taa_v1_GetBodyRequest__Output } from '../../taa/v1/GetBodyRequest.js';
import type { GetBodyResponse as _taa_v1_GetBodyResponse, GetBodyResponse__Output as _taa_v1_GetBodyResponse__Output } from '../../taa/v1/GetBodyResponse.js';
import type { GetCheckpointRequest as _taa_v1_GetCheckpointRequest, GetCheckpointRequest__Output as _taa_v1_GetCheckpointRequest__Output } from '../../taa/v1/GetCheckpointRequest.js';
import type { GetCheckpointResponse as _taa_v1_GetCheckpointResponse, GetCheckpointResponse__Output as _taa_v1_GetCheckpointResponse__Output } from '../../taa/v1/GetCheckpointResponse.js';
import type { GetClockRequest as _taa_v1_GetClockRequest, GetClockRequest__Output as _taa_v1_GetClockRequest__Output } from '../../taa/v1/GetClockRequest.js';
import type { GetClockResponse as _taa_v1_GetClockResponse, GetClockResponse__Output as _taa_v1_GetClockResponse__Output } from '../../taa/v1/GetClockResponse.js';
import type { GetDocumentRequest as _taa_v1_GetDocumentRequest, GetDocumentRequest__Output as _taa_v1_GetDocumentRequest__Output } from '../../taa/v1/GetDocumentRequest.js';
import type { GetDocumentResponse as _taa_v1_GetDocumentResponse, GetDocumentResponse__Output as _taa_v1_GetDocumentResponse__Output } from '../../taa/v1/GetDocumentResponse.js';
import type { GetDoubtsRequest as _taa_v1_GetDoubtsRequest, GetDoubtsRequest__Output as _taa_v1_GetDoubtsRequest__Output } from '../../taa/v1/GetDoubtsRequest.js';
import type { GetDoubtsResponse as _taa_v1_GetDoubtsResponse, GetDoubtsResponse__Output as _taa_v1_GetDoubtsResponse__Output } from '../../taa/v1/GetDoubtsResponse.js';
import type { GetGenesisRequest as _taa_v1_GetGenesisRequest, GetGenesisRequest__Output as _taa_v1_GetGenesisRequest__Output } from '../../taa/v1/GetGenesisRequest.js';
import type { GetGenesisResponse as _taa_v1_GetGenesisResponse, GetGenesisResponse__Output as _taa_v1_GetGenesisResponse__Output } from '../../taa/v1/GetGenesisResponse.js';
import type { GetInclusionProofRequest as _taa_v1_GetInclusionProofRequest, GetInclusionProofRequest__Output as _taa_v1_GetInclusionProofRequest__Output } from '../../taa/v1/GetInclusionProofRequest.js';
import type { GetInclusionProofResponse as _taa_v1_GetInclusionProofResponse, GetInclusionProofResponse__Output as _taa_v1_GetInclusionProofResponse__Output } from '../../taa/v1/GetInclusionProofResponse.js';
import type { GetNoticeRequest as _taa_v1_GetNoticeRequest, GetNoticeRequest__Output as _taa_v1_GetNoticeRequest__Output } from '../../taa/v1/GetNoticeRequest.js';
import type { GetNoticeResponse as _taa_v1_GetNoticeResponse, GetNoticeResponse__Output as _taa_v1_GetNoticeResponse__Output } from '../../taa/v1/GetNoticeResponse.js';
import type { GetOwnCertificateRequest as _taa_v1_GetOwnCertificateRequest, GetOwnCertificateRequest__Output as _taa_v1_GetOwnCertificateRequest__Output } from '../../taa/v1/GetOwnCertificateRequest.js';
import type { GetOwnCertificateResponse as _taa_v1_GetOwnCertificateResponse, GetOwnCertificateResponse__Output as _taa_v1_GetOwnCertificateResponse__Output } from '../../taa/v1/GetOwnCertificateResponse.js';
import type { GetReceiptRequest as _taa_v1_GetReceiptRequest, GetReceiptRequest__Output as _taa_v1_GetReceiptRequest__Output } from '../../taa/v1/GetReceiptRequest.js';
import type { GetReceiptResponse as _taa_v1_GetReceiptResponse, GetReceiptResponse__Output as _taa_v1_GetReceiptResponse__Output } from '../../taa/v1/GetReceiptResponse.js';
import type { GetStatusRequest as _taa_v1_GetStatusRequest, GetStatusRequest__Output as _taa_v1_GetStatusRequest__Output } from '../../taa/v1/GetStatusRequest.js';
import type { GetStatusResponse as _taa_v1_GetStatusResponse, GetStatusResponse__Output as _taa_v1_GetStatusResponse__Output } from '../../taa/v1/GetStatusResponse.js';
import type { GetTrendRequest as _taa_v1_GetTrendRequest, GetTrendRequest__Output as _taa_v1_GetTrendRequest__Output } from '../../taa/v1/GetTrendRequest.js';
import type { GetTrendResponse as _taa_v1_GetTrendResponse, GetTrendResponse__Output as _taa_v1_GetTrendResponse__Output } from '../../taa/v1/GetTrendResponse.js';
import type { ListAuditsRequest as _taa_v1_ListAuditsRequest, ListAuditsRequest__Output as _taa_v1_ListAuditsRequest__Output } from '../../taa/v1/ListAuditsRequest.js';
import type { ListAuditsResponse as _taa_v1_ListAuditsResponse, ListAuditsResponse__Output as _taa_v1_ListAuditsResponse__Output } from '../../taa/v1/ListAuditsResponse.js';
import type { ListClientsRequest as _taa_v1_ListClientsRequest, ListClientsRequest__Output as _taa_v1_ListClientsRequest__Output } from '../../taa/v1/ListClientsRequest.js';
import type { ListClientsResponse as _taa_v1_ListClientsResponse, ListClientsResponse__Output as _taa_v1_ListClientsResponse__Output } from '../../taa/v1/ListClientsResponse.js';
import type { ListConcernsRequest as _taa_v1_ListConcernsRequest, ListConcernsRequest__Output as _taa_v1_ListConcernsRequest__Output } from '../../taa/v1/ListConcernsRequest.js';
import type { ListConcernsResponse as _taa_v1_ListConcernsResponse, ListConcernsResponse__Output as _taa_v1_ListConcernsResponse__Output } from '../../taa/v1/ListConcernsResponse.js';
import type { ListDocumentsRequest as _taa_v1_ListDocumentsRequest, ListDocumentsRequest__Output as _taa_v1_ListDocumentsRequest__Output } from '../../taa/v1/ListDocumentsRequest.js';
import type { ListDocumentsResponse as _taa_v1_ListDocumentsResponse, ListDocumentsResponse__Output as _taa_v1_ListDocumentsResponse__Output } from '../../taa/v1/ListDocumentsResponse.js';
import type { ListDoubtsRequest as _taa_v1_ListDoubtsRequest, ListDoubtsRequest__Output as _taa_v1_ListDoubtsRequest__Output } from '../../taa/v1/ListDoubtsRequest.js';
import type { ListDoubtsResponse as _taa_v1_ListDoubtsResponse, ListDoubtsResponse__Output as _taa_v1_ListDoubtsResponse__Output } from '../../taa/v1/ListDoubtsResponse.js';
import type { ListNoticesRequest as _taa_v1_ListNoticesRequest, ListNoticesRequest__Output as _taa_v1_ListNoticesRequest__Output } from '../../taa/v1/ListNoticesRequest.js';
import type { ListNoticesResponse as _taa_v1_ListNoticesResponse, ListNoticesResponse__Output as _taa_v1_ListNoticesResponse__Output } from '../../taa/v1/ListNoticesResponse.js';
import type { ListStandingTimesRequest as _taa_v1_ListStandingTimesRequest, ListStandingTimesRequest__Output as _taa_v1_ListStandingTimesRequest__Output } from '../../taa/v1/ListStandingTimesRequest.js';
import type { ListStandingTimesResponse as _taa_v1_ListStandingTimesResponse, ListStandingTimesResponse__Output as _taa_v1_ListStandingTimesResponse__Output } from '../../taa/v1/ListStandingTimesResponse.js';
import type { ListSubscribersRequest as _taa_v1_ListSubscribersRequest, ListSubscribersRequest__Output as _taa_v1_ListSubscribersRequest__Output } from '../../taa/v1/ListSubscribersRequest.js';
import type { ListSubscribersResponse as _taa_v1_ListSubscribersResponse, ListSubscribersResponse__Output as _taa_v1_ListSubscribersResponse__Output } from '../../taa/v1/ListSubscribersResponse.js';

export interface SubscriberServiceClient extends grpc.Client {
  /**
   * The evidence about one `device`: measurements, certificates, voided audits, stops, releases and changes of keys. No other filter
   * may be given. A page can be empty and have a `next`.
   */
  FindEntries(argument: _taa_v1_FindEntriesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  FindEntries(argument: _taa_v1_FindEntriesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  FindEntries(argument: _taa_v1_FindEntriesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  FindEntries(argument: _taa_v1_FindEntriesRequest, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The evidence about one `device`: measurements, certificates, voided audits, stops, releases and changes of keys. No other filter
   * may be given. A page can be empty and have a `next`.
   */
  findEntries(argument: _taa_v1_FindEntriesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  findEntries(argument: _taa_v1_FindEntriesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  findEntries(argument: _taa_v1_FindEntriesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  findEntries(argument: _taa_v1_FindEntriesRequest, callback: grpc.requestCallback<_taa_v1_FindEntriesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The subscriber's contacts, the time-stamping units of its devices, or a special note of its reports.
   */
  GetBody(argument: _taa_v1_GetBodyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  GetBody(argument: _taa_v1_GetBodyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  GetBody(argument: _taa_v1_GetBodyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  GetBody(argument: _taa_v1_GetBodyRequest, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The subscriber's contacts, the time-stamping units of its devices, or a special note of its reports.
   */
  getBody(argument: _taa_v1_GetBodyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  getBody(argument: _taa_v1_GetBodyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  getBody(argument: _taa_v1_GetBodyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  getBody(argument: _taa_v1_GetBodyRequest, callback: grpc.requestCallback<_taa_v1_GetBodyResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The newest published checkpoint that covers at least `min_size` leaves.
   */
  GetCheckpoint(argument: _taa_v1_GetCheckpointRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  GetCheckpoint(argument: _taa_v1_GetCheckpointRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  GetCheckpoint(argument: _taa_v1_GetCheckpointRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  GetCheckpoint(argument: _taa_v1_GetCheckpointRequest, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The newest published checkpoint that covers at least `min_size` leaves.
   */
  getCheckpoint(argument: _taa_v1_GetCheckpointRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  getCheckpoint(argument: _taa_v1_GetCheckpointRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  getCheckpoint(argument: _taa_v1_GetCheckpointRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  getCheckpoint(argument: _taa_v1_GetCheckpointRequest, callback: grpc.requestCallback<_taa_v1_GetCheckpointResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Only `node`, `site`, `now`, `state`, `source_name`, and of the references their names and last samples.
   */
  GetClock(argument: _taa_v1_GetClockRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  GetClock(argument: _taa_v1_GetClockRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  GetClock(argument: _taa_v1_GetClockRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  GetClock(argument: _taa_v1_GetClockRequest, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Only `node`, `site`, `now`, `state`, `source_name`, and of the references their names and last samples.
   */
  getClock(argument: _taa_v1_GetClockRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  getClock(argument: _taa_v1_GetClockRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  getClock(argument: _taa_v1_GetClockRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  getClock(argument: _taa_v1_GetClockRequest, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * One part of such a document.
   */
  GetDocument(argument: _taa_v1_GetDocumentRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  GetDocument(argument: _taa_v1_GetDocumentRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  GetDocument(argument: _taa_v1_GetDocumentRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  GetDocument(argument: _taa_v1_GetDocumentRequest, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  /**
   * One part of such a document.
   */
  getDocument(argument: _taa_v1_GetDocumentRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  getDocument(argument: _taa_v1_GetDocumentRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  getDocument(argument: _taa_v1_GetDocumentRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  getDocument(argument: _taa_v1_GetDocumentRequest, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The doubts file of one of the subscriber's devices.
   */
  GetDoubts(argument: _taa_v1_GetDoubtsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  GetDoubts(argument: _taa_v1_GetDoubtsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  GetDoubts(argument: _taa_v1_GetDoubtsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  GetDoubts(argument: _taa_v1_GetDoubtsRequest, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The doubts file of one of the subscriber's devices.
   */
  getDoubts(argument: _taa_v1_GetDoubtsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  getDoubts(argument: _taa_v1_GetDoubtsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  getDoubts(argument: _taa_v1_GetDoubtsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  getDoubts(argument: _taa_v1_GetDoubtsRequest, callback: grpc.requestCallback<_taa_v1_GetDoubtsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The signed genesis document of the cluster.
   */
  GetGenesis(argument: _taa_v1_GetGenesisRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetGenesisResponse__Output>): grpc.ClientUnaryCall;
  GetGenesis(argument: _taa_v1_GetGenesisRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetGenesisResponse__Output>): grpc.ClientUnaryCall;
  GetGenesis(argument: _taa_v1_GetGenesisRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetGenesisResponse__Output>): grpc.ClientUnaryCall;
  GetGenesis(argument: _taa_v1_GetGenesisRequest, callback: grpc.requestCallback<_taa_v1_GetGenesisResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The signed genesis document of the cluster.
   */
  getGenesis(argument: _taa_v1_GetGenesisRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetGenesisResponse__Output>): grpc.ClientUnaryCall;
  getGenesis(argument: _taa_v1_GetGenesisRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetGenesisResponse__Output>): grpc.ClientUnaryCall;
  getGenesis(argument: _taa_v1_GetGenesisRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetGenesisResponse__Output>): grpc.ClientUnaryCall;
  getGenesis(argument: _taa_v1_GetGenesisRequest, callback: grpc.requestCallback<_taa_v1_GetGenesisResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Proves that such a record is in the log.
   */
  GetInclusionProof(argument: _taa_v1_GetInclusionProofRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  GetInclusionProof(argument: _taa_v1_GetInclusionProofRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  GetInclusionProof(argument: _taa_v1_GetInclusionProofRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  GetInclusionProof(argument: _taa_v1_GetInclusionProofRequest, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Proves that such a record is in the log.
   */
  getInclusionProof(argument: _taa_v1_GetInclusionProofRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  getInclusionProof(argument: _taa_v1_GetInclusionProofRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  getInclusionProof(argument: _taa_v1_GetInclusionProofRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  getInclusionProof(argument: _taa_v1_GetInclusionProofRequest, callback: grpc.requestCallback<_taa_v1_GetInclusionProofResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * One such notice, of any age, in the subscriber's language.
   */
  GetNotice(argument: _taa_v1_GetNoticeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  GetNotice(argument: _taa_v1_GetNoticeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  GetNotice(argument: _taa_v1_GetNoticeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  GetNotice(argument: _taa_v1_GetNoticeRequest, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  /**
   * One such notice, of any age, in the subscriber's language.
   */
  getNotice(argument: _taa_v1_GetNoticeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  getNotice(argument: _taa_v1_GetNoticeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  getNotice(argument: _taa_v1_GetNoticeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  getNotice(argument: _taa_v1_GetNoticeRequest, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  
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
   * The receipt bundle of one of a device's last certificates.
   */
  GetReceipt(argument: _taa_v1_GetReceiptRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  GetReceipt(argument: _taa_v1_GetReceiptRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  GetReceipt(argument: _taa_v1_GetReceiptRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  GetReceipt(argument: _taa_v1_GetReceiptRequest, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The receipt bundle of one of a device's last certificates.
   */
  getReceipt(argument: _taa_v1_GetReceiptRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  getReceipt(argument: _taa_v1_GetReceiptRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  getReceipt(argument: _taa_v1_GetReceiptRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  getReceipt(argument: _taa_v1_GetReceiptRequest, callback: grpc.requestCallback<_taa_v1_GetReceiptResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Only `cluster`, `laboratory`, `node`, `site`, `log_size`, `cluster_time_tai_ns` and `report_issuer`.
   */
  GetStatus(argument: _taa_v1_GetStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _taa_v1_GetStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _taa_v1_GetStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _taa_v1_GetStatusRequest, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Only `cluster`, `laboratory`, `node`, `site`, `log_size`, `cluster_time_tai_ns` and `report_issuer`.
   */
  getStatus(argument: _taa_v1_GetStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _taa_v1_GetStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _taa_v1_GetStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _taa_v1_GetStatusRequest, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The same summed up in steps of time.
   */
  GetTrend(argument: _taa_v1_GetTrendRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  GetTrend(argument: _taa_v1_GetTrendRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  GetTrend(argument: _taa_v1_GetTrendRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  GetTrend(argument: _taa_v1_GetTrendRequest, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The same summed up in steps of time.
   */
  getTrend(argument: _taa_v1_GetTrendRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  getTrend(argument: _taa_v1_GetTrendRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  getTrend(argument: _taa_v1_GetTrendRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  getTrend(argument: _taa_v1_GetTrendRequest, callback: grpc.requestCallback<_taa_v1_GetTrendResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The audits of one device, in a period of at most 92 days.
   */
  ListAudits(argument: _taa_v1_ListAuditsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  ListAudits(argument: _taa_v1_ListAuditsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  ListAudits(argument: _taa_v1_ListAuditsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  ListAudits(argument: _taa_v1_ListAuditsRequest, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The audits of one device, in a period of at most 92 days.
   */
  listAudits(argument: _taa_v1_ListAuditsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  listAudits(argument: _taa_v1_ListAuditsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  listAudits(argument: _taa_v1_ListAuditsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  listAudits(argument: _taa_v1_ListAuditsRequest, callback: grpc.requestCallback<_taa_v1_ListAuditsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The subscriber's devices.
   */
  ListClients(argument: _taa_v1_ListClientsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  ListClients(argument: _taa_v1_ListClientsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  ListClients(argument: _taa_v1_ListClientsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  ListClients(argument: _taa_v1_ListClientsRequest, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The subscriber's devices.
   */
  listClients(argument: _taa_v1_ListClientsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  listClients(argument: _taa_v1_ListClientsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  listClients(argument: _taa_v1_ListClientsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  listClients(argument: _taa_v1_ListClientsRequest, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The restrictions, compromises and incidents that concern the subscriber: all that are open, and those of the last 400 days. A node
   * that is still preparing its index answers CATCHING_UP.
   */
  ListConcerns(argument: _taa_v1_ListConcernsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListConcernsResponse__Output>): grpc.ClientUnaryCall;
  ListConcerns(argument: _taa_v1_ListConcernsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListConcernsResponse__Output>): grpc.ClientUnaryCall;
  ListConcerns(argument: _taa_v1_ListConcernsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListConcernsResponse__Output>): grpc.ClientUnaryCall;
  ListConcerns(argument: _taa_v1_ListConcernsRequest, callback: grpc.requestCallback<_taa_v1_ListConcernsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The restrictions, compromises and incidents that concern the subscriber: all that are open, and those of the last 400 days. A node
   * that is still preparing its index answers CATCHING_UP.
   */
  listConcerns(argument: _taa_v1_ListConcernsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListConcernsResponse__Output>): grpc.ClientUnaryCall;
  listConcerns(argument: _taa_v1_ListConcernsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListConcernsResponse__Output>): grpc.ClientUnaryCall;
  listConcerns(argument: _taa_v1_ListConcernsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListConcernsResponse__Output>): grpc.ClientUnaryCall;
  listConcerns(argument: _taa_v1_ListConcernsRequest, callback: grpc.requestCallback<_taa_v1_ListConcernsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The documents of open entries of the register that subscribers may read, unless an entry is only about other subscribers.
   */
  ListDocuments(argument: _taa_v1_ListDocumentsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  ListDocuments(argument: _taa_v1_ListDocumentsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  ListDocuments(argument: _taa_v1_ListDocumentsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  ListDocuments(argument: _taa_v1_ListDocumentsRequest, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The documents of open entries of the register that subscribers may read, unless an entry is only about other subscribers.
   */
  listDocuments(argument: _taa_v1_ListDocumentsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  listDocuments(argument: _taa_v1_ListDocumentsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  listDocuments(argument: _taa_v1_ListDocumentsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  listDocuments(argument: _taa_v1_ListDocumentsRequest, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The doubts that concern the subscriber's devices or everybody.
   */
  ListDoubts(argument: _taa_v1_ListDoubtsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  ListDoubts(argument: _taa_v1_ListDoubtsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  ListDoubts(argument: _taa_v1_ListDoubtsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  ListDoubts(argument: _taa_v1_ListDoubtsRequest, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The doubts that concern the subscriber's devices or everybody.
   */
  listDoubts(argument: _taa_v1_ListDoubtsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  listDoubts(argument: _taa_v1_ListDoubtsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  listDoubts(argument: _taa_v1_ListDoubtsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  listDoubts(argument: _taa_v1_ListDoubtsRequest, callback: grpc.requestCallback<_taa_v1_ListDoubtsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Notices of the last 30 days to the subscriber or to everybody, newest first.
   */
  ListNotices(argument: _taa_v1_ListNoticesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  ListNotices(argument: _taa_v1_ListNoticesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  ListNotices(argument: _taa_v1_ListNoticesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  ListNotices(argument: _taa_v1_ListNoticesRequest, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Notices of the last 30 days to the subscriber or to everybody, newest first.
   */
  listNotices(argument: _taa_v1_ListNoticesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  listNotices(argument: _taa_v1_ListNoticesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  listNotices(argument: _taa_v1_ListNoticesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  listNotices(argument: _taa_v1_ListNoticesRequest, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The cluster times that are only lower bounds.
   */
  ListStandingTimes(argument: _taa_v1_ListStandingTimesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  ListStandingTimes(argument: _taa_v1_ListStandingTimesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  ListStandingTimes(argument: _taa_v1_ListStandingTimesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  ListStandingTimes(argument: _taa_v1_ListStandingTimesRequest, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The cluster times that are only lower bounds.
   */
  listStandingTimes(argument: _taa_v1_ListStandingTimesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  listStandingTimes(argument: _taa_v1_ListStandingTimesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  listStandingTimes(argument: _taa_v1_ListStandingTimesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  listStandingTimes(argument: _taa_v1_ListStandingTimesRequest, callback: grpc.requestCallback<_taa_v1_ListStandingTimesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The subscriber itself.
   */
  ListSubscribers(argument: _taa_v1_ListSubscribersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  ListSubscribers(argument: _taa_v1_ListSubscribersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  ListSubscribers(argument: _taa_v1_ListSubscribersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  ListSubscribers(argument: _taa_v1_ListSubscribersRequest, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The subscriber itself.
   */
  listSubscribers(argument: _taa_v1_ListSubscribersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  listSubscribers(argument: _taa_v1_ListSubscribersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  listSubscribers(argument: _taa_v1_ListSubscribersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  listSubscribers(argument: _taa_v1_ListSubscribersRequest, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface SubscriberServiceHandlers extends grpc.UntypedServiceImplementation {
  /**
   * The evidence about one `device`: measurements, certificates, voided audits, stops, releases and changes of keys. No other filter
   * may be given. A page can be empty and have a `next`.
   */
  FindEntries: grpc.handleUnaryCall<_taa_v1_FindEntriesRequest__Output, _taa_v1_FindEntriesResponse>;
  
  /**
   * The subscriber's contacts, the time-stamping units of its devices, or a special note of its reports.
   */
  GetBody: grpc.handleUnaryCall<_taa_v1_GetBodyRequest__Output, _taa_v1_GetBodyResponse>;
  
  /**
   * The newest published checkpoint that covers at least `min_size` leaves.
   */
  GetCheckpoint: grpc.handleUnaryCall<_taa_v1_GetCheckpointRequest__Output, _taa_v1_GetCheckpointResponse>;
  
  /**
   * Only `node`, `site`, `now`, `state`, `source_name`, and of the references their names and last samples.
   */
  GetClock: grpc.handleUnaryCall<_taa_v1_GetClockRequest__Output, _taa_v1_GetClockResponse>;
  
  /**
   * One part of such a document.
   */
  GetDocument: grpc.handleUnaryCall<_taa_v1_GetDocumentRequest__Output, _taa_v1_GetDocumentResponse>;
  
  /**
   * The doubts file of one of the subscriber's devices.
   */
  GetDoubts: grpc.handleUnaryCall<_taa_v1_GetDoubtsRequest__Output, _taa_v1_GetDoubtsResponse>;
  
  /**
   * The signed genesis document of the cluster.
   */
  GetGenesis: grpc.handleUnaryCall<_taa_v1_GetGenesisRequest__Output, _taa_v1_GetGenesisResponse>;
  
  /**
   * Proves that such a record is in the log.
   */
  GetInclusionProof: grpc.handleUnaryCall<_taa_v1_GetInclusionProofRequest__Output, _taa_v1_GetInclusionProofResponse>;
  
  /**
   * One such notice, of any age, in the subscriber's language.
   */
  GetNotice: grpc.handleUnaryCall<_taa_v1_GetNoticeRequest__Output, _taa_v1_GetNoticeResponse>;
  
  /**
   * The caller's newest TLS certificate.
   */
  GetOwnCertificate: grpc.handleUnaryCall<_taa_v1_GetOwnCertificateRequest__Output, _taa_v1_GetOwnCertificateResponse>;
  
  /**
   * The receipt bundle of one of a device's last certificates.
   */
  GetReceipt: grpc.handleUnaryCall<_taa_v1_GetReceiptRequest__Output, _taa_v1_GetReceiptResponse>;
  
  /**
   * Only `cluster`, `laboratory`, `node`, `site`, `log_size`, `cluster_time_tai_ns` and `report_issuer`.
   */
  GetStatus: grpc.handleUnaryCall<_taa_v1_GetStatusRequest__Output, _taa_v1_GetStatusResponse>;
  
  /**
   * The same summed up in steps of time.
   */
  GetTrend: grpc.handleUnaryCall<_taa_v1_GetTrendRequest__Output, _taa_v1_GetTrendResponse>;
  
  /**
   * The audits of one device, in a period of at most 92 days.
   */
  ListAudits: grpc.handleUnaryCall<_taa_v1_ListAuditsRequest__Output, _taa_v1_ListAuditsResponse>;
  
  /**
   * The subscriber's devices.
   */
  ListClients: grpc.handleUnaryCall<_taa_v1_ListClientsRequest__Output, _taa_v1_ListClientsResponse>;
  
  /**
   * The restrictions, compromises and incidents that concern the subscriber: all that are open, and those of the last 400 days. A node
   * that is still preparing its index answers CATCHING_UP.
   */
  ListConcerns: grpc.handleUnaryCall<_taa_v1_ListConcernsRequest__Output, _taa_v1_ListConcernsResponse>;
  
  /**
   * The documents of open entries of the register that subscribers may read, unless an entry is only about other subscribers.
   */
  ListDocuments: grpc.handleUnaryCall<_taa_v1_ListDocumentsRequest__Output, _taa_v1_ListDocumentsResponse>;
  
  /**
   * The doubts that concern the subscriber's devices or everybody.
   */
  ListDoubts: grpc.handleUnaryCall<_taa_v1_ListDoubtsRequest__Output, _taa_v1_ListDoubtsResponse>;
  
  /**
   * Notices of the last 30 days to the subscriber or to everybody, newest first.
   */
  ListNotices: grpc.handleUnaryCall<_taa_v1_ListNoticesRequest__Output, _taa_v1_ListNoticesResponse>;
  
  /**
   * The cluster times that are only lower bounds.
   */
  ListStandingTimes: grpc.handleUnaryCall<_taa_v1_ListStandingTimesRequest__Output, _taa_v1_ListStandingTimesResponse>;
  
  /**
   * The subscriber itself.
   */
  ListSubscribers: grpc.handleUnaryCall<_taa_v1_ListSubscribersRequest__Output, _taa_v1_ListSubscribersResponse>;
  
}

export interface SubscriberServiceDefinition extends grpc.ServiceDefinition {
  FindEntries: MethodDefinition<_taa_v1_FindEntriesRequest, _taa_v1_FindEntriesResponse, _taa_v1_FindEntriesRequest__Output, _taa_v1_FindEntriesResponse__Output>
  GetBody: MethodDefinition<_taa_v1_GetBodyRequest, _taa_v1_GetBodyResponse, _taa_v1_GetBodyRequest__Output, _taa_v1_GetBodyResponse__Output>
  GetCheckpoint: MethodDefinition<_taa_v1_GetCheckpointRequest, _taa_v1_GetCheckpointResponse, _taa_v1_GetCheckpointRequest__Output, _taa_v1_GetCheckpointResponse__Output>
  GetClock: MethodDefinition<_taa_v1_GetClockRequest, _taa_v1_GetClockResponse, _taa_v1_GetClockRequest__Output, _taa_v1_GetClockResponse__Output>
  GetDocument: MethodDefinition<_taa_v1_GetDocumentRequest, _taa_v1_GetDocumentResponse, _taa_v1_GetDocumentRequest__Output, _taa_v1_GetDocumentResponse__Output>
  GetDoubts: MethodDefinition<_taa_v1_GetDoubtsRequest, _taa_v1_GetDoubtsResponse, _taa_v1_GetDoubtsRequest__Output, _taa_v1_GetDoubtsResponse__Output>
  GetGenesis: MethodDefinition<_taa_v1_GetGenesisRequest, _taa_v1_GetGenesisResponse, _taa_v1_GetGenesisRequest__Output, _taa_v1_GetGenesisResponse__Output>
  GetInclusionProof: MethodDefinition<_taa_v1_GetInclusionProofRequest, _taa_v1_GetInclusionProofResponse, _taa_v1_GetInclusionProofRequest__Output, _taa_v1_GetInclusionProofResponse__Output>
  GetNotice: MethodDefinition<_taa_v1_GetNoticeRequest, _taa_v1_GetNoticeResponse, _taa_v1_GetNoticeRequest__Output, _taa_v1_GetNoticeResponse__Output>
  GetOwnCertificate: MethodDefinition<_taa_v1_GetOwnCertificateRequest, _taa_v1_GetOwnCertificateResponse, _taa_v1_GetOwnCertificateRequest__Output, _taa_v1_GetOwnCertificateResponse__Output>
  GetReceipt: MethodDefinition<_taa_v1_GetReceiptRequest, _taa_v1_GetReceiptResponse, _taa_v1_GetReceiptRequest__Output, _taa_v1_GetReceiptResponse__Output>
  GetStatus: MethodDefinition<_taa_v1_GetStatusRequest, _taa_v1_GetStatusResponse, _taa_v1_GetStatusRequest__Output, _taa_v1_GetStatusResponse__Output>
  GetTrend: MethodDefinition<_taa_v1_GetTrendRequest, _taa_v1_GetTrendResponse, _taa_v1_GetTrendRequest__Output, _taa_v1_GetTrendResponse__Output>
  ListAudits: MethodDefinition<_taa_v1_ListAuditsRequest, _taa_v1_ListAuditsResponse, _taa_v1_ListAuditsRequest__Output, _taa_v1_ListAuditsResponse__Output>
  ListClients: MethodDefinition<_taa_v1_ListClientsRequest, _taa_v1_ListClientsResponse, _taa_v1_ListClientsRequest__Output, _taa_v1_ListClientsResponse__Output>
  ListConcerns: MethodDefinition<_taa_v1_ListConcernsRequest, _taa_v1_ListConcernsResponse, _taa_v1_ListConcernsRequest__Output, _taa_v1_ListConcernsResponse__Output>
  ListDocuments: MethodDefinition<_taa_v1_ListDocumentsRequest, _taa_v1_ListDocumentsResponse, _taa_v1_ListDocumentsRequest__Output, _taa_v1_ListDocumentsResponse__Output>
  ListDoubts: MethodDefinition<_taa_v1_ListDoubtsRequest, _taa_v1_ListDoubtsResponse, _taa_v1_ListDoubtsRequest__Output, _taa_v1_ListDoubtsResponse__Output>
  ListNotices: MethodDefinition<_taa_v1_ListNoticesRequest, _taa_v1_ListNoticesResponse, _taa_v1_ListNoticesRequest__Output, _taa_v1_ListNoticesResponse__Output>
  ListStandingTimes: MethodDefinition<_taa_v1_ListStandingTimesRequest, _taa_v1_ListStandingTimesResponse, _taa_v1_ListStandingTimesRequest__Output, _taa_v1_ListStandingTimesResponse__Output>
  ListSubscribers: MethodDefinition<_taa_v1_ListSubscribersRequest, _taa_v1_ListSubscribersResponse, _taa_v1_ListSubscribersRequest__Output, _taa_v1_ListSubscribersResponse__Output>
}
