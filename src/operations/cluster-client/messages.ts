/**
 * The types of the calls that a `Connection` makes, derived from proto/. A command that needs a type without a name here takes it from its
 * call, as in `Answer<'ListPeople'>['people'][number]`.
 */

import type { Long } from '@grpc/proto-loader';
import type { Named, Services } from '#platform/wire/descriptor.js';
import type { Decoded } from './decode.js';

type Methods = Named<Services['taa.v1.AdminService']> &
  Omit<Named<Services['taa.v1.LogService']>, 'Tail'> &
  Named<Services['taa.v1.ReportService']> &
  Named<Services['taa.v1.SubscriberService']>;

/** The loader encodes a `bigint` too, although its generated types do not say so. */
type WithBigints<Message> = { readonly [Name in keyof Message]: FieldWithBigints<Message[Name]> };

type FieldWithBigints<Value> = Value extends Long
  ? bigint
  : Value extends Uint8Array
    ? Value
    : Value extends object
      ? WithBigints<Value>
      : Value;

/** The name of a unary gRPC method. */
export type Method = keyof Methods;
export type Request<M extends Method> = WithBigints<Parameters<Methods[M]['requestSerialize']>[0]>;
export type Answer<M extends Method> = Decoded<ReturnType<Methods[M]['responseDeserialize']>, `${M}Response`>;

/** What one node says about itself and the cluster. */
export type Status = Answer<'GetStatus'>;
/** What one node says about its clock. */
export type Clock = Answer<'GetClock'>;
/** A TSA's device, as a node lists it. */
export type Client = Answer<'ListClients'>['clients'][number];
/** An order that awaits further signatures. */
export type WaitingOrder = Answer<'ListWaitingOrders'>['orders'][number];
