/** Access tokens for SMTP's AUTH XOAUTH2, by the client credentials grant of OAuth 2.0 (RFC 6749 §4.4), as Microsoft 365 issues them. */

import { bytesOf } from '#base/bytes.js';
import { unknownCaRemedy } from '#platform/wire/sockets/tls-client.js';
import type { OAuth2Config } from '../config/notices.js';
import { httpExchange, type HttpRequest } from '#platform/wire/http/http-client.js';
import { errorText, oneLine } from '#platform/wire/http/network-errors.js';

const TIMEOUT_MS = 30_000;
const MAX_RESPONSE_BYTES = 65_536;
/** A token must still be valid when it arrives at the mail server. */
const EXPIRY_MARGIN_S = 60;

export class TokenError extends Error {
  override readonly name = 'TokenError';
  /** The endpoint rejects the client or its request, and will do so again. */
  readonly isPermanent: boolean;

  constructor(message: string, isPermanent: boolean) {
    super(message);
    this.isPermanent = isPermanent;
  }
}

export interface AccessToken {
  readonly token: string;
  /** How long the token may be reused; 0 if the endpoint gives no lifetime. */
  readonly reusableMs: number;
}

/** Rejects with a TokenError, whose message contains neither the secret nor a token. */
export async function requestToken(
  { tokenUrl, clientId, scope }: OAuth2Config,
  secret: string,
  network: Pick<HttpRequest, 'ca' | 'variables'>,
): Promise<AccessToken> {
  const url = new URL(tokenUrl);
  const endpoint = `the token endpoint ${url.host}`;
  const form = { grant_type: 'client_credentials', client_id: clientId, client_secret: secret, scope };
  const { status, body } = await httpExchange(url, {
    ...network,
    method: 'POST',
    headers: { 'Content-Type': 'application/x-www-form-urlencoded', Accept: 'application/json' },
    body: bytesOf(new URLSearchParams(form).toString()),
    maxResponseBytes: MAX_RESPONSE_BYTES,
    signal: AbortSignal.timeout(TIMEOUT_MS),
  }).catch((error: unknown) => {
    const remedy = unknownCaRemedy(error, 'notices.smtp.ca');
    throw new TokenError(`${endpoint} cannot be reached (${errorText(error)})${remedy}`, false);
  });
  const { access_token: token, expires_in: expiresIn, error, error_description: description } = jsonIn(body);
  // Some endpoints write the number of seconds as a string.
  if (status === 200 && typeof token === 'string' && token !== '')
    return { token, reusableMs: Math.max(0, (Number(expiresIn) || 0) - EXPIRY_MARGIN_S) * 1_000 };
  const words = [error, description].filter((text) => typeof text === 'string').join(': ');
  const said = words === '' ? 'without an access token' : oneLine(words.replaceAll(secret, '…'));
  throw new TokenError(`${endpoint} answers HTTP ${status} ${said}`, status < 500 && status !== 429);
}

function jsonIn(body: Buffer): Readonly<Record<string, unknown>> {
  try {
    return { ...(JSON.parse(body.toString()) as object) };
  } catch {
    return {};
  }
}
