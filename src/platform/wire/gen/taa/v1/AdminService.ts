// Original file: proto/taa/v1/admin.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { CheckOrderRequest as _taa_v1_CheckOrderRequest, CheckOrderRequest__Output as _taa_v1_CheckOrderRequest__Output } from '../../taa/v1/CheckOrderRequest.js';
import type { CheckOrderResponse as _taa_v1_CheckOrderResponse, CheckOrderResponse__Output as _taa_v1_CheckOrderResponse__Output } from '../../taa/v1/CheckOrderResponse.js';
import type { DismissFindingRequest as _taa_v1_DismissFindingRequest, DismissFindingRequest__Output as _taa_v1_DismissFindingRequest__Output } from '../../taa/v1/DismissFindingRequest.js';
import type { DismissFindingResponse as _taa_v1_DismissFindingResponse, DismissFindingResponse__Output as _taa_v1_DismissFindingResponse__Output } from '../../taa/v1/DismissFindingResponse.js';
import type { ExportCertificatesRequest as _taa_v1_ExportCertificatesRequest, ExportCertificatesRequest__Output as _taa_v1_ExportCertificatesRequest__Output } from '../../taa/v1/ExportCertificatesRequest.js';
import type { ExportCertificatesResponse as _taa_v1_ExportCertificatesResponse, ExportCertificatesResponse__Output as _taa_v1_ExportCertificatesResponse__Output } from '../../taa/v1/ExportCertificatesResponse.js';
import type { GetClockRequest as _taa_v1_GetClockRequest, GetClockRequest__Output as _taa_v1_GetClockRequest__Output } from '../../taa/v1/GetClockRequest.js';
import type { GetClockResponse as _taa_v1_GetClockResponse, GetClockResponse__Output as _taa_v1_GetClockResponse__Output } from '../../taa/v1/GetClockResponse.js';
import type { GetDocumentRequest as _taa_v1_GetDocumentRequest, GetDocumentRequest__Output as _taa_v1_GetDocumentRequest__Output } from '../../taa/v1/GetDocumentRequest.js';
import type { GetDocumentResponse as _taa_v1_GetDocumentResponse, GetDocumentResponse__Output as _taa_v1_GetDocumentResponse__Output } from '../../taa/v1/GetDocumentResponse.js';
import type { GetGenesisRequest as _taa_v1_GetGenesisRequest, GetGenesisRequest__Output as _taa_v1_GetGenesisRequest__Output } from '../../taa/v1/GetGenesisRequest.js';
import type { GetGenesisResponse as _taa_v1_GetGenesisResponse, GetGenesisResponse__Output as _taa_v1_GetGenesisResponse__Output } from '../../taa/v1/GetGenesisResponse.js';
import type { GetNoticeRequest as _taa_v1_GetNoticeRequest, GetNoticeRequest__Output as _taa_v1_GetNoticeRequest__Output } from '../../taa/v1/GetNoticeRequest.js';
import type { GetNoticeResponse as _taa_v1_GetNoticeResponse, GetNoticeResponse__Output as _taa_v1_GetNoticeResponse__Output } from '../../taa/v1/GetNoticeResponse.js';
import type { GetPolicyRequest as _taa_v1_GetPolicyRequest, GetPolicyRequest__Output as _taa_v1_GetPolicyRequest__Output } from '../../taa/v1/GetPolicyRequest.js';
import type { GetPolicyResponse as _taa_v1_GetPolicyResponse, GetPolicyResponse__Output as _taa_v1_GetPolicyResponse__Output } from '../../taa/v1/GetPolicyResponse.js';
import type { GetRecoveryStateRequest as _taa_v1_GetRecoveryStateRequest, GetRecoveryStateRequest__Output as _taa_v1_GetRecoveryStateRequest__Output } from '../../taa/v1/GetRecoveryStateRequest.js';
import type { GetRecoveryStateResponse as _taa_v1_GetRecoveryStateResponse, GetRecoveryStateResponse__Output as _taa_v1_GetRecoveryStateResponse__Output } from '../../taa/v1/GetRecoveryStateResponse.js';
import type { GetStatusRequest as _taa_v1_GetStatusRequest, GetStatusRequest__Output as _taa_v1_GetStatusRequest__Output } from '../../taa/v1/GetStatusRequest.js';
import type { GetStatusResponse as _taa_v1_GetStatusResponse, GetStatusResponse__Output as _taa_v1_GetStatusResponse__Output } from '../../taa/v1/GetStatusResponse.js';
import type { IssueNtpKeyRequest as _taa_v1_IssueNtpKeyRequest, IssueNtpKeyRequest__Output as _taa_v1_IssueNtpKeyRequest__Output } from '../../taa/v1/IssueNtpKeyRequest.js';
import type { IssueNtpKeyResponse as _taa_v1_IssueNtpKeyResponse, IssueNtpKeyResponse__Output as _taa_v1_IssueNtpKeyResponse__Output } from '../../taa/v1/IssueNtpKeyResponse.js';
import type { ListCertificatesRequest as _taa_v1_ListCertificatesRequest, ListCertificatesRequest__Output as _taa_v1_ListCertificatesRequest__Output } from '../../taa/v1/ListCertificatesRequest.js';
import type { ListCertificatesResponse as _taa_v1_ListCertificatesResponse, ListCertificatesResponse__Output as _taa_v1_ListCertificatesResponse__Output } from '../../taa/v1/ListCertificatesResponse.js';
import type { ListClientsRequest as _taa_v1_ListClientsRequest, ListClientsRequest__Output as _taa_v1_ListClientsRequest__Output } from '../../taa/v1/ListClientsRequest.js';
import type { ListClientsResponse as _taa_v1_ListClientsResponse, ListClientsResponse__Output as _taa_v1_ListClientsResponse__Output } from '../../taa/v1/ListClientsResponse.js';
import type { ListDocumentsRequest as _taa_v1_ListDocumentsRequest, ListDocumentsRequest__Output as _taa_v1_ListDocumentsRequest__Output } from '../../taa/v1/ListDocumentsRequest.js';
import type { ListDocumentsResponse as _taa_v1_ListDocumentsResponse, ListDocumentsResponse__Output as _taa_v1_ListDocumentsResponse__Output } from '../../taa/v1/ListDocumentsResponse.js';
import type { ListEntriesRequest as _taa_v1_ListEntriesRequest, ListEntriesRequest__Output as _taa_v1_ListEntriesRequest__Output } from '../../taa/v1/ListEntriesRequest.js';
import type { ListEntriesResponse as _taa_v1_ListEntriesResponse, ListEntriesResponse__Output as _taa_v1_ListEntriesResponse__Output } from '../../taa/v1/ListEntriesResponse.js';
import type { ListExpiriesRequest as _taa_v1_ListExpiriesRequest, ListExpiriesRequest__Output as _taa_v1_ListExpiriesRequest__Output } from '../../taa/v1/ListExpiriesRequest.js';
import type { ListExpiriesResponse as _taa_v1_ListExpiriesResponse, ListExpiriesResponse__Output as _taa_v1_ListExpiriesResponse__Output } from '../../taa/v1/ListExpiriesResponse.js';
import type { ListInterruptionsRequest as _taa_v1_ListInterruptionsRequest, ListInterruptionsRequest__Output as _taa_v1_ListInterruptionsRequest__Output } from '../../taa/v1/ListInterruptionsRequest.js';
import type { ListInterruptionsResponse as _taa_v1_ListInterruptionsResponse, ListInterruptionsResponse__Output as _taa_v1_ListInterruptionsResponse__Output } from '../../taa/v1/ListInterruptionsResponse.js';
import type { ListNoticesRequest as _taa_v1_ListNoticesRequest, ListNoticesRequest__Output as _taa_v1_ListNoticesRequest__Output } from '../../taa/v1/ListNoticesRequest.js';
import type { ListNoticesResponse as _taa_v1_ListNoticesResponse, ListNoticesResponse__Output as _taa_v1_ListNoticesResponse__Output } from '../../taa/v1/ListNoticesResponse.js';
import type { ListPeopleRequest as _taa_v1_ListPeopleRequest, ListPeopleRequest__Output as _taa_v1_ListPeopleRequest__Output } from '../../taa/v1/ListPeopleRequest.js';
import type { ListPeopleResponse as _taa_v1_ListPeopleResponse, ListPeopleResponse__Output as _taa_v1_ListPeopleResponse__Output } from '../../taa/v1/ListPeopleResponse.js';
import type { ListSubscribersRequest as _taa_v1_ListSubscribersRequest, ListSubscribersRequest__Output as _taa_v1_ListSubscribersRequest__Output } from '../../taa/v1/ListSubscribersRequest.js';
import type { ListSubscribersResponse as _taa_v1_ListSubscribersResponse, ListSubscribersResponse__Output as _taa_v1_ListSubscribersResponse__Output } from '../../taa/v1/ListSubscribersResponse.js';
import type { ListWaitingOrdersRequest as _taa_v1_ListWaitingOrdersRequest, ListWaitingOrdersRequest__Output as _taa_v1_ListWaitingOrdersRequest__Output } from '../../taa/v1/ListWaitingOrdersRequest.js';
import type { ListWaitingOrdersResponse as _taa_v1_ListWaitingOrdersResponse, ListWaitingOrdersResponse__Output as _taa_v1_ListWaitingOrdersResponse__Output } from '../../taa/v1/ListWaitingOrdersResponse.js';
import type { PutCertificatesRequest as _taa_v1_PutCertificatesRequest, PutCertificatesRequest__Output as _taa_v1_PutCertificatesRequest__Output } from '../../taa/v1/PutCertificatesRequest.js';
import type { PutCertificatesResponse as _taa_v1_PutCertificatesResponse, PutCertificatesResponse__Output as _taa_v1_PutCertificatesResponse__Output } from '../../taa/v1/PutCertificatesResponse.js';
import type { PutDocumentRequest as _taa_v1_PutDocumentRequest, PutDocumentRequest__Output as _taa_v1_PutDocumentRequest__Output } from '../../taa/v1/PutDocumentRequest.js';
import type { PutDocumentResponse as _taa_v1_PutDocumentResponse, PutDocumentResponse__Output as _taa_v1_PutDocumentResponse__Output } from '../../taa/v1/PutDocumentResponse.js';
import type { SubmitCommandRequest as _taa_v1_SubmitCommandRequest, SubmitCommandRequest__Output as _taa_v1_SubmitCommandRequest__Output } from '../../taa/v1/SubmitCommandRequest.js';
import type { SubmitCommandResponse as _taa_v1_SubmitCommandResponse, SubmitCommandResponse__Output as _taa_v1_SubmitCommandResponse__Output } from '../../taa/v1/SubmitCommandResponse.js';
import type { TestMailRequest as _taa_v1_TestMailRequest, TestMailRequest__Output as _taa_v1_TestMailRequest__Output } from '../../taa/v1/TestMailRequest.js';
import type { TestMailResponse as _taa_v1_TestMailResponse, TestMailResponse__Output as _taa_v1_TestMailResponse__Output } from '../../taa/v1/TestMailResponse.js';
import type { TransferLeadershipRequest as _taa_v1_TransferLeadershipRequest, TransferLeadershipRequest__Output as _taa_v1_TransferLeadershipRequest__Output } from '../../taa/v1/TransferLeadershipRequest.js';
import type { TransferLeadershipResponse as _taa_v1_TransferLeadershipResponse, TransferLeadershipResponse__Output as _taa_v1_TransferLeadershipResponse__Output } from '../../taa/v1/TransferLeadershipResponse.js';

export interface AdminServiceClient extends grpc.Client {
  /**
   * Whether an order of the caller would be refused now, by the state of the called node. Needs no signature and changes nothing.
   */
  CheckOrder(argument: _taa_v1_CheckOrderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_CheckOrderResponse__Output>): grpc.ClientUnaryCall;
  CheckOrder(argument: _taa_v1_CheckOrderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_CheckOrderResponse__Output>): grpc.ClientUnaryCall;
  CheckOrder(argument: _taa_v1_CheckOrderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_CheckOrderResponse__Output>): grpc.ClientUnaryCall;
  CheckOrder(argument: _taa_v1_CheckOrderRequest, callback: grpc.requestCallback<_taa_v1_CheckOrderResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Whether an order of the caller would be refused now, by the state of the called node. Needs no signature and changes nothing.
   */
  checkOrder(argument: _taa_v1_CheckOrderRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_CheckOrderResponse__Output>): grpc.ClientUnaryCall;
  checkOrder(argument: _taa_v1_CheckOrderRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_CheckOrderResponse__Output>): grpc.ClientUnaryCall;
  checkOrder(argument: _taa_v1_CheckOrderRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_CheckOrderResponse__Output>): grpc.ClientUnaryCall;
  checkOrder(argument: _taa_v1_CheckOrderRequest, callback: grpc.requestCallback<_taa_v1_CheckOrderResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Ends the answering node's findings with this code that wait for a person. Those of a repeated check end only when it passes.
   */
  DismissFinding(argument: _taa_v1_DismissFindingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_DismissFindingResponse__Output>): grpc.ClientUnaryCall;
  DismissFinding(argument: _taa_v1_DismissFindingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_DismissFindingResponse__Output>): grpc.ClientUnaryCall;
  DismissFinding(argument: _taa_v1_DismissFindingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_DismissFindingResponse__Output>): grpc.ClientUnaryCall;
  DismissFinding(argument: _taa_v1_DismissFindingRequest, callback: grpc.requestCallback<_taa_v1_DismissFindingResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Ends the answering node's findings with this code that wait for a person. Those of a repeated check end only when it passes.
   */
  dismissFinding(argument: _taa_v1_DismissFindingRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_DismissFindingResponse__Output>): grpc.ClientUnaryCall;
  dismissFinding(argument: _taa_v1_DismissFindingRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_DismissFindingResponse__Output>): grpc.ClientUnaryCall;
  dismissFinding(argument: _taa_v1_DismissFindingRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_DismissFindingResponse__Output>): grpc.ClientUnaryCall;
  dismissFinding(argument: _taa_v1_DismissFindingRequest, callback: grpc.requestCallback<_taa_v1_DismissFindingResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The certificates that the root has to renew.
   */
  ExportCertificates(argument: _taa_v1_ExportCertificatesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ExportCertificatesResponse__Output>): grpc.ClientUnaryCall;
  ExportCertificates(argument: _taa_v1_ExportCertificatesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ExportCertificatesResponse__Output>): grpc.ClientUnaryCall;
  ExportCertificates(argument: _taa_v1_ExportCertificatesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ExportCertificatesResponse__Output>): grpc.ClientUnaryCall;
  ExportCertificates(argument: _taa_v1_ExportCertificatesRequest, callback: grpc.requestCallback<_taa_v1_ExportCertificatesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The certificates that the root has to renew.
   */
  exportCertificates(argument: _taa_v1_ExportCertificatesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ExportCertificatesResponse__Output>): grpc.ClientUnaryCall;
  exportCertificates(argument: _taa_v1_ExportCertificatesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ExportCertificatesResponse__Output>): grpc.ClientUnaryCall;
  exportCertificates(argument: _taa_v1_ExportCertificatesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ExportCertificatesResponse__Output>): grpc.ClientUnaryCall;
  exportCertificates(argument: _taa_v1_ExportCertificatesRequest, callback: grpc.requestCallback<_taa_v1_ExportCertificatesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The clock of the called node, with its sources.
   */
  GetClock(argument: _taa_v1_GetClockRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  GetClock(argument: _taa_v1_GetClockRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  GetClock(argument: _taa_v1_GetClockRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  GetClock(argument: _taa_v1_GetClockRequest, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The clock of the called node, with its sources.
   */
  getClock(argument: _taa_v1_GetClockRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  getClock(argument: _taa_v1_GetClockRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  getClock(argument: _taa_v1_GetClockRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  getClock(argument: _taa_v1_GetClockRequest, callback: grpc.requestCallback<_taa_v1_GetClockResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * One part of a document.
   */
  GetDocument(argument: _taa_v1_GetDocumentRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  GetDocument(argument: _taa_v1_GetDocumentRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  GetDocument(argument: _taa_v1_GetDocumentRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  GetDocument(argument: _taa_v1_GetDocumentRequest, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  /**
   * One part of a document.
   */
  getDocument(argument: _taa_v1_GetDocumentRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  getDocument(argument: _taa_v1_GetDocumentRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  getDocument(argument: _taa_v1_GetDocumentRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  getDocument(argument: _taa_v1_GetDocumentRequest, callback: grpc.requestCallback<_taa_v1_GetDocumentResponse__Output>): grpc.ClientUnaryCall;
  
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
   * A notice as a subscriber reads it.
   */
  GetNotice(argument: _taa_v1_GetNoticeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  GetNotice(argument: _taa_v1_GetNoticeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  GetNotice(argument: _taa_v1_GetNoticeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  GetNotice(argument: _taa_v1_GetNoticeRequest, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  /**
   * A notice as a subscriber reads it.
   */
  getNotice(argument: _taa_v1_GetNoticeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  getNotice(argument: _taa_v1_GetNoticeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  getNotice(argument: _taa_v1_GetNoticeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  getNotice(argument: _taa_v1_GetNoticeRequest, callback: grpc.requestCallback<_taa_v1_GetNoticeResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The policy of the cluster, which applies to each device unless the device has its own values.
   */
  GetPolicy(argument: _taa_v1_GetPolicyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  GetPolicy(argument: _taa_v1_GetPolicyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  GetPolicy(argument: _taa_v1_GetPolicyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  GetPolicy(argument: _taa_v1_GetPolicyRequest, callback: grpc.requestCallback<_taa_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The policy of the cluster, which applies to each device unless the device has its own values.
   */
  getPolicy(argument: _taa_v1_GetPolicyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  getPolicy(argument: _taa_v1_GetPolicyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  getPolicy(argument: _taa_v1_GetPolicyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  getPolicy(argument: _taa_v1_GetPolicyRequest, callback: grpc.requestCallback<_taa_v1_GetPolicyResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * What the review after a recovery needs from the replicated state, so that it reads no old record.
   */
  GetRecoveryState(argument: _taa_v1_GetRecoveryStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetRecoveryStateResponse__Output>): grpc.ClientUnaryCall;
  GetRecoveryState(argument: _taa_v1_GetRecoveryStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetRecoveryStateResponse__Output>): grpc.ClientUnaryCall;
  GetRecoveryState(argument: _taa_v1_GetRecoveryStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetRecoveryStateResponse__Output>): grpc.ClientUnaryCall;
  GetRecoveryState(argument: _taa_v1_GetRecoveryStateRequest, callback: grpc.requestCallback<_taa_v1_GetRecoveryStateResponse__Output>): grpc.ClientUnaryCall;
  /**
   * What the review after a recovery needs from the replicated state, so that it reads no old record.
   */
  getRecoveryState(argument: _taa_v1_GetRecoveryStateRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetRecoveryStateResponse__Output>): grpc.ClientUnaryCall;
  getRecoveryState(argument: _taa_v1_GetRecoveryStateRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetRecoveryStateResponse__Output>): grpc.ClientUnaryCall;
  getRecoveryState(argument: _taa_v1_GetRecoveryStateRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetRecoveryStateResponse__Output>): grpc.ClientUnaryCall;
  getRecoveryState(argument: _taa_v1_GetRecoveryStateRequest, callback: grpc.requestCallback<_taa_v1_GetRecoveryStateResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The status of the called node, and what it knows about the others.
   */
  GetStatus(argument: _taa_v1_GetStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _taa_v1_GetStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _taa_v1_GetStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  GetStatus(argument: _taa_v1_GetStatusRequest, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The status of the called node, and what it knows about the others.
   */
  getStatus(argument: _taa_v1_GetStatusRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _taa_v1_GetStatusRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _taa_v1_GetStatusRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  getStatus(argument: _taa_v1_GetStatusRequest, callback: grpc.requestCallback<_taa_v1_GetStatusResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The NTP key that the called node shares with a device, made if there is none. Each call is recorded before it is answered.
   */
  IssueNtpKey(argument: _taa_v1_IssueNtpKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_IssueNtpKeyResponse__Output>): grpc.ClientUnaryCall;
  IssueNtpKey(argument: _taa_v1_IssueNtpKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_IssueNtpKeyResponse__Output>): grpc.ClientUnaryCall;
  IssueNtpKey(argument: _taa_v1_IssueNtpKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_IssueNtpKeyResponse__Output>): grpc.ClientUnaryCall;
  IssueNtpKey(argument: _taa_v1_IssueNtpKeyRequest, callback: grpc.requestCallback<_taa_v1_IssueNtpKeyResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The NTP key that the called node shares with a device, made if there is none. Each call is recorded before it is answered.
   */
  issueNtpKey(argument: _taa_v1_IssueNtpKeyRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_IssueNtpKeyResponse__Output>): grpc.ClientUnaryCall;
  issueNtpKey(argument: _taa_v1_IssueNtpKeyRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_IssueNtpKeyResponse__Output>): grpc.ClientUnaryCall;
  issueNtpKey(argument: _taa_v1_IssueNtpKeyRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_IssueNtpKeyResponse__Output>): grpc.ClientUnaryCall;
  issueNtpKey(argument: _taa_v1_IssueNtpKeyRequest, callback: grpc.requestCallback<_taa_v1_IssueNtpKeyResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The TLS certificates that the called node presents, and has seen since its start.
   */
  ListCertificates(argument: _taa_v1_ListCertificatesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListCertificatesResponse__Output>): grpc.ClientUnaryCall;
  ListCertificates(argument: _taa_v1_ListCertificatesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListCertificatesResponse__Output>): grpc.ClientUnaryCall;
  ListCertificates(argument: _taa_v1_ListCertificatesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListCertificatesResponse__Output>): grpc.ClientUnaryCall;
  ListCertificates(argument: _taa_v1_ListCertificatesRequest, callback: grpc.requestCallback<_taa_v1_ListCertificatesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The TLS certificates that the called node presents, and has seen since its start.
   */
  listCertificates(argument: _taa_v1_ListCertificatesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListCertificatesResponse__Output>): grpc.ClientUnaryCall;
  listCertificates(argument: _taa_v1_ListCertificatesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListCertificatesResponse__Output>): grpc.ClientUnaryCall;
  listCertificates(argument: _taa_v1_ListCertificatesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListCertificatesResponse__Output>): grpc.ClientUnaryCall;
  listCertificates(argument: _taa_v1_ListCertificatesRequest, callback: grpc.requestCallback<_taa_v1_ListCertificatesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The registered devices, with their policy and last audit.
   */
  ListClients(argument: _taa_v1_ListClientsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  ListClients(argument: _taa_v1_ListClientsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  ListClients(argument: _taa_v1_ListClientsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  ListClients(argument: _taa_v1_ListClientsRequest, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The registered devices, with their policy and last audit.
   */
  listClients(argument: _taa_v1_ListClientsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  listClients(argument: _taa_v1_ListClientsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  listClients(argument: _taa_v1_ListClientsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  listClients(argument: _taa_v1_ListClientsRequest, callback: grpc.requestCallback<_taa_v1_ListClientsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The documents that records name, and whether the called node has them.
   */
  ListDocuments(argument: _taa_v1_ListDocumentsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  ListDocuments(argument: _taa_v1_ListDocumentsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  ListDocuments(argument: _taa_v1_ListDocumentsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  ListDocuments(argument: _taa_v1_ListDocumentsRequest, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The documents that records name, and whether the called node has them.
   */
  listDocuments(argument: _taa_v1_ListDocumentsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  listDocuments(argument: _taa_v1_ListDocumentsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  listDocuments(argument: _taa_v1_ListDocumentsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  listDocuments(argument: _taa_v1_ListDocumentsRequest, callback: grpc.requestCallback<_taa_v1_ListDocumentsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The entries of the register that are open, or were closed within the last 400 days; the audit log has all of them.
   */
  ListEntries(argument: _taa_v1_ListEntriesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListEntriesResponse__Output>): grpc.ClientUnaryCall;
  ListEntries(argument: _taa_v1_ListEntriesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListEntriesResponse__Output>): grpc.ClientUnaryCall;
  ListEntries(argument: _taa_v1_ListEntriesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListEntriesResponse__Output>): grpc.ClientUnaryCall;
  ListEntries(argument: _taa_v1_ListEntriesRequest, callback: grpc.requestCallback<_taa_v1_ListEntriesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The entries of the register that are open, or were closed within the last 400 days; the audit log has all of them.
   */
  listEntries(argument: _taa_v1_ListEntriesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListEntriesResponse__Output>): grpc.ClientUnaryCall;
  listEntries(argument: _taa_v1_ListEntriesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListEntriesResponse__Output>): grpc.ClientUnaryCall;
  listEntries(argument: _taa_v1_ListEntriesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListEntriesResponse__Output>): grpc.ClientUnaryCall;
  listEntries(argument: _taa_v1_ListEntriesRequest, callback: grpc.requestCallback<_taa_v1_ListEntriesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Everything that ends or fills up.
   */
  ListExpiries(argument: _taa_v1_ListExpiriesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListExpiriesResponse__Output>): grpc.ClientUnaryCall;
  ListExpiries(argument: _taa_v1_ListExpiriesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListExpiriesResponse__Output>): grpc.ClientUnaryCall;
  ListExpiries(argument: _taa_v1_ListExpiriesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListExpiriesResponse__Output>): grpc.ClientUnaryCall;
  ListExpiries(argument: _taa_v1_ListExpiriesRequest, callback: grpc.requestCallback<_taa_v1_ListExpiriesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Everything that ends or fills up.
   */
  listExpiries(argument: _taa_v1_ListExpiriesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListExpiriesResponse__Output>): grpc.ClientUnaryCall;
  listExpiries(argument: _taa_v1_ListExpiriesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListExpiriesResponse__Output>): grpc.ClientUnaryCall;
  listExpiries(argument: _taa_v1_ListExpiriesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListExpiriesResponse__Output>): grpc.ClientUnaryCall;
  listExpiries(argument: _taa_v1_ListExpiriesRequest, callback: grpc.requestCallback<_taa_v1_ListExpiriesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Interruptions of the service that are planned, in force or final.
   */
  ListInterruptions(argument: _taa_v1_ListInterruptionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListInterruptionsResponse__Output>): grpc.ClientUnaryCall;
  ListInterruptions(argument: _taa_v1_ListInterruptionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListInterruptionsResponse__Output>): grpc.ClientUnaryCall;
  ListInterruptions(argument: _taa_v1_ListInterruptionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListInterruptionsResponse__Output>): grpc.ClientUnaryCall;
  ListInterruptions(argument: _taa_v1_ListInterruptionsRequest, callback: grpc.requestCallback<_taa_v1_ListInterruptionsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Interruptions of the service that are planned, in force or final.
   */
  listInterruptions(argument: _taa_v1_ListInterruptionsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListInterruptionsResponse__Output>): grpc.ClientUnaryCall;
  listInterruptions(argument: _taa_v1_ListInterruptionsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListInterruptionsResponse__Output>): grpc.ClientUnaryCall;
  listInterruptions(argument: _taa_v1_ListInterruptionsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListInterruptionsResponse__Output>): grpc.ClientUnaryCall;
  listInterruptions(argument: _taa_v1_ListInterruptionsRequest, callback: grpc.requestCallback<_taa_v1_ListInterruptionsResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Notices of the last 30 days, newest first.
   */
  ListNotices(argument: _taa_v1_ListNoticesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  ListNotices(argument: _taa_v1_ListNoticesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  ListNotices(argument: _taa_v1_ListNoticesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  ListNotices(argument: _taa_v1_ListNoticesRequest, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Notices of the last 30 days, newest first.
   */
  listNotices(argument: _taa_v1_ListNoticesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  listNotices(argument: _taa_v1_ListNoticesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  listNotices(argument: _taa_v1_ListNoticesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  listNotices(argument: _taa_v1_ListNoticesRequest, callback: grpc.requestCallback<_taa_v1_ListNoticesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * All people who are, or were, registered.
   */
  ListPeople(argument: _taa_v1_ListPeopleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListPeopleResponse__Output>): grpc.ClientUnaryCall;
  ListPeople(argument: _taa_v1_ListPeopleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListPeopleResponse__Output>): grpc.ClientUnaryCall;
  ListPeople(argument: _taa_v1_ListPeopleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListPeopleResponse__Output>): grpc.ClientUnaryCall;
  ListPeople(argument: _taa_v1_ListPeopleRequest, callback: grpc.requestCallback<_taa_v1_ListPeopleResponse__Output>): grpc.ClientUnaryCall;
  /**
   * All people who are, or were, registered.
   */
  listPeople(argument: _taa_v1_ListPeopleRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListPeopleResponse__Output>): grpc.ClientUnaryCall;
  listPeople(argument: _taa_v1_ListPeopleRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListPeopleResponse__Output>): grpc.ClientUnaryCall;
  listPeople(argument: _taa_v1_ListPeopleRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListPeopleResponse__Output>): grpc.ClientUnaryCall;
  listPeople(argument: _taa_v1_ListPeopleRequest, callback: grpc.requestCallback<_taa_v1_ListPeopleResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Whom the time authority tells what concerns their devices, and what has not arrived yet.
   */
  ListSubscribers(argument: _taa_v1_ListSubscribersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  ListSubscribers(argument: _taa_v1_ListSubscribersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  ListSubscribers(argument: _taa_v1_ListSubscribersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  ListSubscribers(argument: _taa_v1_ListSubscribersRequest, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Whom the time authority tells what concerns their devices, and what has not arrived yet.
   */
  listSubscribers(argument: _taa_v1_ListSubscribersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  listSubscribers(argument: _taa_v1_ListSubscribersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  listSubscribers(argument: _taa_v1_ListSubscribersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  listSubscribers(argument: _taa_v1_ListSubscribersRequest, callback: grpc.requestCallback<_taa_v1_ListSubscribersResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Orders that wait for the signatures of more people, oldest first.
   */
  ListWaitingOrders(argument: _taa_v1_ListWaitingOrdersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListWaitingOrdersResponse__Output>): grpc.ClientUnaryCall;
  ListWaitingOrders(argument: _taa_v1_ListWaitingOrdersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListWaitingOrdersResponse__Output>): grpc.ClientUnaryCall;
  ListWaitingOrders(argument: _taa_v1_ListWaitingOrdersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListWaitingOrdersResponse__Output>): grpc.ClientUnaryCall;
  ListWaitingOrders(argument: _taa_v1_ListWaitingOrdersRequest, callback: grpc.requestCallback<_taa_v1_ListWaitingOrdersResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Orders that wait for the signatures of more people, oldest first.
   */
  listWaitingOrders(argument: _taa_v1_ListWaitingOrdersRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListWaitingOrdersResponse__Output>): grpc.ClientUnaryCall;
  listWaitingOrders(argument: _taa_v1_ListWaitingOrdersRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListWaitingOrdersResponse__Output>): grpc.ClientUnaryCall;
  listWaitingOrders(argument: _taa_v1_ListWaitingOrdersRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListWaitingOrdersResponse__Output>): grpc.ClientUnaryCall;
  listWaitingOrders(argument: _taa_v1_ListWaitingOrdersRequest, callback: grpc.requestCallback<_taa_v1_ListWaitingOrdersResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Puts TLS certificates on record for their holders to fetch. Needs state machine version 8.
   */
  PutCertificates(argument: _taa_v1_PutCertificatesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_PutCertificatesResponse__Output>): grpc.ClientUnaryCall;
  PutCertificates(argument: _taa_v1_PutCertificatesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_PutCertificatesResponse__Output>): grpc.ClientUnaryCall;
  PutCertificates(argument: _taa_v1_PutCertificatesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_PutCertificatesResponse__Output>): grpc.ClientUnaryCall;
  PutCertificates(argument: _taa_v1_PutCertificatesRequest, callback: grpc.requestCallback<_taa_v1_PutCertificatesResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Puts TLS certificates on record for their holders to fetch. Needs state machine version 8.
   */
  putCertificates(argument: _taa_v1_PutCertificatesRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_PutCertificatesResponse__Output>): grpc.ClientUnaryCall;
  putCertificates(argument: _taa_v1_PutCertificatesRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_PutCertificatesResponse__Output>): grpc.ClientUnaryCall;
  putCertificates(argument: _taa_v1_PutCertificatesRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_PutCertificatesResponse__Output>): grpc.ClientUnaryCall;
  putCertificates(argument: _taa_v1_PutCertificatesRequest, callback: grpc.requestCallback<_taa_v1_PutCertificatesResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Stores the next part of a document. With the last one, the answer waits a few seconds for other nodes to take the document, too.
   */
  PutDocument(argument: _taa_v1_PutDocumentRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_PutDocumentResponse__Output>): grpc.ClientUnaryCall;
  PutDocument(argument: _taa_v1_PutDocumentRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_PutDocumentResponse__Output>): grpc.ClientUnaryCall;
  PutDocument(argument: _taa_v1_PutDocumentRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_PutDocumentResponse__Output>): grpc.ClientUnaryCall;
  PutDocument(argument: _taa_v1_PutDocumentRequest, callback: grpc.requestCallback<_taa_v1_PutDocumentResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Stores the next part of a document. With the last one, the answer waits a few seconds for other nodes to take the document, too.
   */
  putDocument(argument: _taa_v1_PutDocumentRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_PutDocumentResponse__Output>): grpc.ClientUnaryCall;
  putDocument(argument: _taa_v1_PutDocumentRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_PutDocumentResponse__Output>): grpc.ClientUnaryCall;
  putDocument(argument: _taa_v1_PutDocumentRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_PutDocumentResponse__Output>): grpc.ClientUnaryCall;
  putDocument(argument: _taa_v1_PutDocumentRequest, callback: grpc.requestCallback<_taa_v1_PutDocumentResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Commits a signed command (docs/reference/formats.md, A person's signed command), and answers when it is applied on this node.
   */
  SubmitCommand(argument: _taa_v1_SubmitCommandRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_SubmitCommandResponse__Output>): grpc.ClientUnaryCall;
  SubmitCommand(argument: _taa_v1_SubmitCommandRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_SubmitCommandResponse__Output>): grpc.ClientUnaryCall;
  SubmitCommand(argument: _taa_v1_SubmitCommandRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_SubmitCommandResponse__Output>): grpc.ClientUnaryCall;
  SubmitCommand(argument: _taa_v1_SubmitCommandRequest, callback: grpc.requestCallback<_taa_v1_SubmitCommandResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Commits a signed command (docs/reference/formats.md, A person's signed command), and answers when it is applied on this node.
   */
  submitCommand(argument: _taa_v1_SubmitCommandRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_SubmitCommandResponse__Output>): grpc.ClientUnaryCall;
  submitCommand(argument: _taa_v1_SubmitCommandRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_SubmitCommandResponse__Output>): grpc.ClientUnaryCall;
  submitCommand(argument: _taa_v1_SubmitCommandRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_SubmitCommandResponse__Output>): grpc.ClientUnaryCall;
  submitCommand(argument: _taa_v1_SubmitCommandRequest, callback: grpc.requestCallback<_taa_v1_SubmitCommandResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Sends a test message from the called node through its mail server. Answers within 60 s, also if the message is not accepted.
   */
  TestMail(argument: _taa_v1_TestMailRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_TestMailResponse__Output>): grpc.ClientUnaryCall;
  TestMail(argument: _taa_v1_TestMailRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_TestMailResponse__Output>): grpc.ClientUnaryCall;
  TestMail(argument: _taa_v1_TestMailRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_TestMailResponse__Output>): grpc.ClientUnaryCall;
  TestMail(argument: _taa_v1_TestMailRequest, callback: grpc.requestCallback<_taa_v1_TestMailResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Sends a test message from the called node through its mail server. Answers within 60 s, also if the message is not accepted.
   */
  testMail(argument: _taa_v1_TestMailRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_TestMailResponse__Output>): grpc.ClientUnaryCall;
  testMail(argument: _taa_v1_TestMailRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_TestMailResponse__Output>): grpc.ClientUnaryCall;
  testMail(argument: _taa_v1_TestMailRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_TestMailResponse__Output>): grpc.ClientUnaryCall;
  testMail(argument: _taa_v1_TestMailRequest, callback: grpc.requestCallback<_taa_v1_TestMailResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Makes another node the leader. To be called on the leader.
   */
  TransferLeadership(argument: _taa_v1_TransferLeadershipRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  TransferLeadership(argument: _taa_v1_TransferLeadershipRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  TransferLeadership(argument: _taa_v1_TransferLeadershipRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  TransferLeadership(argument: _taa_v1_TransferLeadershipRequest, callback: grpc.requestCallback<_taa_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  /**
   * Makes another node the leader. To be called on the leader.
   */
  transferLeadership(argument: _taa_v1_TransferLeadershipRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  transferLeadership(argument: _taa_v1_TransferLeadershipRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  transferLeadership(argument: _taa_v1_TransferLeadershipRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  transferLeadership(argument: _taa_v1_TransferLeadershipRequest, callback: grpc.requestCallback<_taa_v1_TransferLeadershipResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface AdminServiceHandlers extends grpc.UntypedServiceImplementation {
  /**
   * Whether an order of the caller would be refused now, by the state of the called node. Needs no signature and changes nothing.
   */
  CheckOrder: grpc.handleUnaryCall<_taa_v1_CheckOrderRequest__Output, _taa_v1_CheckOrderResponse>;
  
  /**
   * Ends the answering node's findings with this code that wait for a person. Those of a repeated check end only when it passes.
   */
  DismissFinding: grpc.handleUnaryCall<_taa_v1_DismissFindingRequest__Output, _taa_v1_DismissFindingResponse>;
  
  /**
   * The certificates that the root has to renew.
   */
  ExportCertificates: grpc.handleUnaryCall<_taa_v1_ExportCertificatesRequest__Output, _taa_v1_ExportCertificatesResponse>;
  
  /**
   * The clock of the called node, with its sources.
   */
  GetClock: grpc.handleUnaryCall<_taa_v1_GetClockRequest__Output, _taa_v1_GetClockResponse>;
  
  /**
   * One part of a document.
   */
  GetDocument: grpc.handleUnaryCall<_taa_v1_GetDocumentRequest__Output, _taa_v1_GetDocumentResponse>;
  
  /**
   * The signed genesis document of the cluster.
   */
  GetGenesis: grpc.handleUnaryCall<_taa_v1_GetGenesisRequest__Output, _taa_v1_GetGenesisResponse>;
  
  /**
   * A notice as a subscriber reads it.
   */
  GetNotice: grpc.handleUnaryCall<_taa_v1_GetNoticeRequest__Output, _taa_v1_GetNoticeResponse>;
  
  /**
   * The policy of the cluster, which applies to each device unless the device has its own values.
   */
  GetPolicy: grpc.handleUnaryCall<_taa_v1_GetPolicyRequest__Output, _taa_v1_GetPolicyResponse>;
  
  /**
   * What the review after a recovery needs from the replicated state, so that it reads no old record.
   */
  GetRecoveryState: grpc.handleUnaryCall<_taa_v1_GetRecoveryStateRequest__Output, _taa_v1_GetRecoveryStateResponse>;
  
  /**
   * The status of the called node, and what it knows about the others.
   */
  GetStatus: grpc.handleUnaryCall<_taa_v1_GetStatusRequest__Output, _taa_v1_GetStatusResponse>;
  
  /**
   * The NTP key that the called node shares with a device, made if there is none. Each call is recorded before it is answered.
   */
  IssueNtpKey: grpc.handleUnaryCall<_taa_v1_IssueNtpKeyRequest__Output, _taa_v1_IssueNtpKeyResponse>;
  
  /**
   * The TLS certificates that the called node presents, and has seen since its start.
   */
  ListCertificates: grpc.handleUnaryCall<_taa_v1_ListCertificatesRequest__Output, _taa_v1_ListCertificatesResponse>;
  
  /**
   * The registered devices, with their policy and last audit.
   */
  ListClients: grpc.handleUnaryCall<_taa_v1_ListClientsRequest__Output, _taa_v1_ListClientsResponse>;
  
  /**
   * The documents that records name, and whether the called node has them.
   */
  ListDocuments: grpc.handleUnaryCall<_taa_v1_ListDocumentsRequest__Output, _taa_v1_ListDocumentsResponse>;
  
  /**
   * The entries of the register that are open, or were closed within the last 400 days; the audit log has all of them.
   */
  ListEntries: grpc.handleUnaryCall<_taa_v1_ListEntriesRequest__Output, _taa_v1_ListEntriesResponse>;
  
  /**
   * Everything that ends or fills up.
   */
  ListExpiries: grpc.handleUnaryCall<_taa_v1_ListExpiriesRequest__Output, _taa_v1_ListExpiriesResponse>;
  
  /**
   * Interruptions of the service that are planned, in force or final.
   */
  ListInterruptions: grpc.handleUnaryCall<_taa_v1_ListInterruptionsRequest__Output, _taa_v1_ListInterruptionsResponse>;
  
  /**
   * Notices of the last 30 days, newest first.
   */
  ListNotices: grpc.handleUnaryCall<_taa_v1_ListNoticesRequest__Output, _taa_v1_ListNoticesResponse>;
  
  /**
   * All people who are, or were, registered.
   */
  ListPeople: grpc.handleUnaryCall<_taa_v1_ListPeopleRequest__Output, _taa_v1_ListPeopleResponse>;
  
  /**
   * Whom the time authority tells what concerns their devices, and what has not arrived yet.
   */
  ListSubscribers: grpc.handleUnaryCall<_taa_v1_ListSubscribersRequest__Output, _taa_v1_ListSubscribersResponse>;
  
  /**
   * Orders that wait for the signatures of more people, oldest first.
   */
  ListWaitingOrders: grpc.handleUnaryCall<_taa_v1_ListWaitingOrdersRequest__Output, _taa_v1_ListWaitingOrdersResponse>;
  
  /**
   * Puts TLS certificates on record for their holders to fetch. Needs state machine version 8.
   */
  PutCertificates: grpc.handleUnaryCall<_taa_v1_PutCertificatesRequest__Output, _taa_v1_PutCertificatesResponse>;
  
  /**
   * Stores the next part of a document. With the last one, the answer waits a few seconds for other nodes to take the document, too.
   */
  PutDocument: grpc.handleUnaryCall<_taa_v1_PutDocumentRequest__Output, _taa_v1_PutDocumentResponse>;
  
  /**
   * Commits a signed command (docs/reference/formats.md, A person's signed command), and answers when it is applied on this node.
   */
  SubmitCommand: grpc.handleUnaryCall<_taa_v1_SubmitCommandRequest__Output, _taa_v1_SubmitCommandResponse>;
  
  /**
   * Sends a test message from the called node through its mail server. Answers within 60 s, also if the message is not accepted.
   */
  TestMail: grpc.handleUnaryCall<_taa_v1_TestMailRequest__Output, _taa_v1_TestMailResponse>;
  
  /**
   * Makes another node the leader. To be called on the leader.
   */
  TransferLeadership: grpc.handleUnaryCall<_taa_v1_TransferLeadershipRequest__Output, _taa_v1_TransferLeadershipResponse>;
  
}

export interface AdminServiceDefinition extends grpc.ServiceDefinition {
  CheckOrder: MethodDefinition<_taa_v1_CheckOrderRequest, _taa_v1_CheckOrderResponse, _taa_v1_CheckOrderRequest__Output, _taa_v1_CheckOrderResponse__Output>
  DismissFinding: MethodDefinition<_taa_v1_DismissFindingRequest, _taa_v1_DismissFindingResponse, _taa_v1_DismissFindingRequest__Output, _taa_v1_DismissFindingResponse__Output>
  ExportCertificates: MethodDefinition<_taa_v1_ExportCertificatesRequest, _taa_v1_ExportCertificatesResponse, _taa_v1_ExportCertificatesRequest__Output, _taa_v1_ExportCertificatesResponse__Output>
  GetClock: MethodDefinition<_taa_v1_GetClockRequest, _taa_v1_GetClockResponse, _taa_v1_GetClockRequest__Output, _taa_v1_GetClockResponse__Output>
  GetDocument: MethodDefinition<_taa_v1_GetDocumentRequest, _taa_v1_GetDocumentResponse, _taa_v1_GetDocumentRequest__Output, _taa_v1_GetDocumentResponse__Output>
  GetGenesis: MethodDefinition<_taa_v1_GetGenesisRequest, _taa_v1_GetGenesisResponse, _taa_v1_GetGenesisRequest__Output, _taa_v1_GetGenesisResponse__Output>
  GetNotice: MethodDefinition<_taa_v1_GetNoticeRequest, _taa_v1_GetNoticeResponse, _taa_v1_GetNoticeRequest__Output, _taa_v1_GetNoticeResponse__Output>
  GetPolicy: MethodDefinition<_taa_v1_GetPolicyRequest, _taa_v1_GetPolicyResponse, _taa_v1_GetPolicyRequest__Output, _taa_v1_GetPolicyResponse__Output>
  GetRecoveryState: MethodDefinition<_taa_v1_GetRecoveryStateRequest, _taa_v1_GetRecoveryStateResponse, _taa_v1_GetRecoveryStateRequest__Output, _taa_v1_GetRecoveryStateResponse__Output>
  GetStatus: MethodDefinition<_taa_v1_GetStatusRequest, _taa_v1_GetStatusResponse, _taa_v1_GetStatusRequest__Output, _taa_v1_GetStatusResponse__Output>
  IssueNtpKey: MethodDefinition<_taa_v1_IssueNtpKeyRequest, _taa_v1_IssueNtpKeyResponse, _taa_v1_IssueNtpKeyRequest__Output, _taa_v1_IssueNtpKeyResponse__Output>
  ListCertificates: MethodDefinition<_taa_v1_ListCertificatesRequest, _taa_v1_ListCertificatesResponse, _taa_v1_ListCertificatesRequest__Output, _taa_v1_ListCertificatesResponse__Output>
  ListClients: MethodDefinition<_taa_v1_ListClientsRequest, _taa_v1_ListClientsResponse, _taa_v1_ListClientsRequest__Output, _taa_v1_ListClientsResponse__Output>
  ListDocuments: MethodDefinition<_taa_v1_ListDocumentsRequest, _taa_v1_ListDocumentsResponse, _taa_v1_ListDocumentsRequest__Output, _taa_v1_ListDocumentsResponse__Output>
  ListEntries: MethodDefinition<_taa_v1_ListEntriesRequest, _taa_v1_ListEntriesResponse, _taa_v1_ListEntriesRequest__Output, _taa_v1_ListEntriesResponse__Output>
  ListExpiries: MethodDefinition<_taa_v1_ListExpiriesRequest, _taa_v1_ListExpiriesResponse, _taa_v1_ListExpiriesRequest__Output, _taa_v1_ListExpiriesResponse__Output>
  ListInterruptions: MethodDefinition<_taa_v1_ListInterruptionsRequest, _taa_v1_ListInterruptionsResponse, _taa_v1_ListInterruptionsRequest__Output, _taa_v1_ListInterruptionsResponse__Output>
  ListNotices: MethodDefinition<_taa_v1_ListNoticesRequest, _taa_v1_ListNoticesResponse, _taa_v1_ListNoticesRequest__Output, _taa_v1_ListNoticesResponse__Output>
  ListPeople: MethodDefinition<_taa_v1_ListPeopleRequest, _taa_v1_ListPeopleResponse, _taa_v1_ListPeopleRequest__Output, _taa_v1_ListPeopleResponse__Output>
  ListSubscribers: MethodDefinition<_taa_v1_ListSubscribersRequest, _taa_v1_ListSubscribersResponse, _taa_v1_ListSubscribersRequest__Output, _taa_v1_ListSubscribersResponse__Output>
  ListWaitingOrders: MethodDefinition<_taa_v1_ListWaitingOrdersRequest, _taa_v1_ListWaitingOrdersResponse, _taa_v1_ListWaitingOrdersRequest__Output, _taa_v1_ListWaitingOrdersResponse__Output>
  PutCertificates: MethodDefinition<_taa_v1_PutCertificatesRequest, _taa_v1_PutCertificatesResponse, _taa_v1_PutCertificatesRequest__Output, _taa_v1_PutCertificatesResponse__Output>
  PutDocument: MethodDefinition<_taa_v1_PutDocumentRequest, _taa_v1_PutDocumentResponse, _taa_v1_PutDocumentRequest__Output, _taa_v1_PutDocumentResponse__Output>
  SubmitCommand: MethodDefinition<_taa_v1_SubmitCommandRequest, _taa_v1_SubmitCommandResponse, _taa_v1_SubmitCommandRequest__Output, _taa_v1_SubmitCommandResponse__Output>
  TestMail: MethodDefinition<_taa_v1_TestMailRequest, _taa_v1_TestMailResponse, _taa_v1_TestMailRequest__Output, _taa_v1_TestMailResponse__Output>
  TransferLeadership: MethodDefinition<_taa_v1_TransferLeadershipRequest, _taa_v1_TransferLeadershipResponse, _taa_v1_TransferLeadershipRequest__Output, _taa_v1_TransferLeadershipResponse__Output>
}
