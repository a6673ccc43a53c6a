// Original file: proto/taa/v1/report.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { GetReportRequest as _taa_v1_GetReportRequest, GetReportRequest__Output as _taa_v1_GetReportRequest__Output } from '../../taa/v1/GetReportRequest.js';
import type { GetReportResponse as _taa_v1_GetReportResponse, GetReportResponse__Output as _taa_v1_GetReportResponse__Output } from '../../taa/v1/GetReportResponse.js';
import type { ListReportsRequest as _taa_v1_ListReportsRequest, ListReportsRequest__Output as _taa_v1_ListReportsRequest__Output } from '../../taa/v1/ListReportsRequest.js';
import type { ListReportsResponse as _taa_v1_ListReportsResponse, ListReportsResponse__Output as _taa_v1_ListReportsResponse__Output } from '../../taa/v1/ListReportsResponse.js';

export interface ReportServiceClient extends grpc.Client {
  /**
   * One part of a report; the first comes with the receipt, and waits until a published checkpoint covers that.
   */
  GetReport(argument: _taa_v1_GetReportRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetReportResponse__Output>): grpc.ClientUnaryCall;
  GetReport(argument: _taa_v1_GetReportRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetReportResponse__Output>): grpc.ClientUnaryCall;
  GetReport(argument: _taa_v1_GetReportRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetReportResponse__Output>): grpc.ClientUnaryCall;
  GetReport(argument: _taa_v1_GetReportRequest, callback: grpc.requestCallback<_taa_v1_GetReportResponse__Output>): grpc.ClientUnaryCall;
  /**
   * One part of a report; the first comes with the receipt, and waits until a published checkpoint covers that.
   */
  getReport(argument: _taa_v1_GetReportRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetReportResponse__Output>): grpc.ClientUnaryCall;
  getReport(argument: _taa_v1_GetReportRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetReportResponse__Output>): grpc.ClientUnaryCall;
  getReport(argument: _taa_v1_GetReportRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetReportResponse__Output>): grpc.ClientUnaryCall;
  getReport(argument: _taa_v1_GetReportRequest, callback: grpc.requestCallback<_taa_v1_GetReportResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * The reports that are confirmed, of any age. A node that is still preparing its index answers CATCHING_UP.
   */
  ListReports(argument: _taa_v1_ListReportsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListReportsResponse__Output>): grpc.ClientUnaryCall;
  ListReports(argument: _taa_v1_ListReportsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListReportsResponse__Output>): grpc.ClientUnaryCall;
  ListReports(argument: _taa_v1_ListReportsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListReportsResponse__Output>): grpc.ClientUnaryCall;
  ListReports(argument: _taa_v1_ListReportsRequest, callback: grpc.requestCallback<_taa_v1_ListReportsResponse__Output>): grpc.ClientUnaryCall;
  /**
   * The reports that are confirmed, of any age. A node that is still preparing its index answers CATCHING_UP.
   */
  listReports(argument: _taa_v1_ListReportsRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListReportsResponse__Output>): grpc.ClientUnaryCall;
  listReports(argument: _taa_v1_ListReportsRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_ListReportsResponse__Output>): grpc.ClientUnaryCall;
  listReports(argument: _taa_v1_ListReportsRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_ListReportsResponse__Output>): grpc.ClientUnaryCall;
  listReports(argument: _taa_v1_ListReportsRequest, callback: grpc.requestCallback<_taa_v1_ListReportsResponse__Output>): grpc.ClientUnaryCall;
  
}

export interface ReportServiceHandlers extends grpc.UntypedServiceImplementation {
  /**
   * One part of a report; the first comes with the receipt, and waits until a published checkpoint covers that.
   */
  GetReport: grpc.handleUnaryCall<_taa_v1_GetReportRequest__Output, _taa_v1_GetReportResponse>;
  
  /**
   * The reports that are confirmed, of any age. A node that is still preparing its index answers CATCHING_UP.
   */
  ListReports: grpc.handleUnaryCall<_taa_v1_ListReportsRequest__Output, _taa_v1_ListReportsResponse>;
  
}

export interface ReportServiceDefinition extends grpc.ServiceDefinition {
  GetReport: MethodDefinition<_taa_v1_GetReportRequest, _taa_v1_GetReportResponse, _taa_v1_GetReportRequest__Output, _taa_v1_GetReportResponse__Output>
  ListReports: MethodDefinition<_taa_v1_ListReportsRequest, _taa_v1_ListReportsResponse, _taa_v1_ListReportsRequest__Output, _taa_v1_ListReportsResponse__Output>
}
