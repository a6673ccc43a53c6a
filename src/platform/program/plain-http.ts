/** An `https` URL of a server that speaks plain HTTP. OpenSSL takes "HTTP/1.1 400" for a TLS record, and complains about its header. */

const NO_TLS_RECORD = /wrong version number|packet length too long/;

export const isAnsweredWithoutTls = (error: unknown): boolean =>
  error instanceof Error && NO_TLS_RECORD.test(error.message);

export const ANSWERED_WITHOUT_TLS =
  'the server answers without TLS, although its URL begins with https; write http:// instead, or name its port for HTTPS';
