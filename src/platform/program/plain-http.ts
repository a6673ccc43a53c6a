/** Recognises and explains the error that occurs when an `https` URL names a server that speaks only plain HTTP. */

import { NO_TLS_RECORD } from '../wire/rpc-error.js';

export const isAnsweredWithoutTls = (error: unknown): boolean =>
  error instanceof Error && NO_TLS_RECORD.test(error.message);

export const ANSWERED_WITHOUT_TLS =
  'the server answers without TLS, although its URL begins with https; write http:// instead, or name its port for HTTPS';
