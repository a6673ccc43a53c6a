// Original file: proto/taa/v1/time.proto

import type * as grpc from '@grpc/grpc-js'
import type { MethodDefinition } from '@grpc/proto-loader'
import type { GetTimeRequest as _taa_v1_GetTimeRequest, GetTimeRequest__Output as _taa_v1_GetTimeRequest__Output } from '../../taa/v1/GetTimeRequest.js';
import type { GetTimeResponse as _taa_v1_GetTimeResponse, GetTimeResponse__Output as _taa_v1_GetTimeResponse__Output } from '../../taa/v1/GetTimeResponse.js';
import type { SessionRequest as _taa_v1_SessionRequest, SessionRequest__Output as _taa_v1_SessionRequest__Output } from '../../taa/v1/SessionRequest.js';
import type { SessionResponse as _taa_v1_SessionResponse, SessionResponse__Output as _taa_v1_SessionResponse__Output } from '../../taa/v1/SessionResponse.js';

export interface TimeServiceClient extends grpc.Client {
  /**
   * One time exchange. It makes no record in the audit log. Fails while the node's clock serves no time, or is contradicted.
   */
  GetTime(argument: _taa_v1_GetTimeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTimeResponse__Output>): grpc.ClientUnaryCall;
  GetTime(argument: _taa_v1_GetTimeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetTimeResponse__Output>): grpc.ClientUnaryCall;
  GetTime(argument: _taa_v1_GetTimeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTimeResponse__Output>): grpc.ClientUnaryCall;
  GetTime(argument: _taa_v1_GetTimeRequest, callback: grpc.requestCallback<_taa_v1_GetTimeResponse__Output>): grpc.ClientUnaryCall;
  /**
   * One time exchange. It makes no record in the audit log. Fails while the node's clock serves no time, or is contradicted.
   */
  getTime(argument: _taa_v1_GetTimeRequest, metadata: grpc.Metadata, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTimeResponse__Output>): grpc.ClientUnaryCall;
  getTime(argument: _taa_v1_GetTimeRequest, metadata: grpc.Metadata, callback: grpc.requestCallback<_taa_v1_GetTimeResponse__Output>): grpc.ClientUnaryCall;
  getTime(argument: _taa_v1_GetTimeRequest, options: grpc.CallOptions, callback: grpc.requestCallback<_taa_v1_GetTimeResponse__Output>): grpc.ClientUnaryCall;
  getTime(argument: _taa_v1_GetTimeRequest, callback: grpc.requestCallback<_taa_v1_GetTimeResponse__Output>): grpc.ClientUnaryCall;
  
  /**
   * Time distribution and audits on one stream. The first message of the client is Hello; the node answers with Welcome. The client
   * ends the session by closing its side of the stream, the node with a status that says why and whether another node can help.
   */
  Session(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_taa_v1_SessionRequest, _taa_v1_SessionResponse__Output>;
  Session(options?: grpc.CallOptions): grpc.ClientDuplexStream<_taa_v1_SessionRequest, _taa_v1_SessionResponse__Output>;
  /**
   * Time distribution and audits on one stream. The first message of the client is Hello; the node answers with Welcome. The client
   * ends the session by closing its side of the stream, the node with a status that says why and whether another node can help.
   */
  session(metadata: grpc.Metadata, options?: grpc.CallOptions): grpc.ClientDuplexStream<_taa_v1_SessionRequest, _taa_v1_SessionResponse__Output>;
  session(options?: grpc.CallOptions): grpc.ClientDuplexStream<_taa_v1_SessionRequest, _taa_v1_SessionResponse__Output>;
  
}

export interface TimeServiceHandlers extends grpc.UntypedServiceImplementation {
  /**
   * One time exchange. It makes no record in the audit log. Fails while the node's clock serves no time, or is contradicted.
   */
  GetTime: grpc.handleUnaryCall<_taa_v1_GetTimeRequest__Output, _taa_v1_GetTimeResponse>;
  
  /**
   * Time distribution and audits on one stream. The first message of the client is Hello; the node answers with Welcome. The client
   * ends the session by closing its side of the stream, the node with a status that says why and whether another node can help.
   */
  Session: grpc.handleBidiStreamingCall<_taa_v1_SessionRequest__Output, _taa_v1_SessionResponse>;
  
}

export interface TimeServiceDefinition extends grpc.ServiceDefinition {
  GetTime: MethodDefinition<_taa_v1_GetTimeRequest, _taa_v1_GetTimeResponse, _taa_v1_GetTimeRequest__Output, _taa_v1_GetTimeResponse__Output>
  Session: MethodDefinition<_taa_v1_SessionRequest, _taa_v1_SessionResponse, _taa_v1_SessionRequest__Output, _taa_v1_SessionResponse__Output>
}
