/** Decodes the response of the gRPC method GetTime. Only tests need this, because the SDK gets its time over its session. */

import type { GetTimeResponse__Output } from '#platform/wire/gen/taa/v1/GetTimeResponse.js';
import type { TimeMessage } from '#platform/wire/messages.js';
import { timeAnswer } from '#platform/wire/mapping/session.js';

/** @throws MalformedMessage */
export const timeFromProto = (proto: GetTimeResponse__Output): TimeMessage => ({
  kind: 'time',
  ...timeAnswer.fromProto('time', proto),
});
