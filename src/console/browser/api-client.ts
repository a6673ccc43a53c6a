/** The browser's client for the console's API. */

import {
  RequestFailed,
  SIGNED_HEADER,
  TOKEN_HEADER,
  type Failure,
  type FlatJson,
  type Route,
} from '../view/api.js';
import { address } from '../view/html.js';
import type { PossiblyOld } from '../view/possibly-old.js';

/**
 * Moves the token from the URL, where it could be seen and copied, to session storage. Unlike a cookie, that storage is limited to one port
 * and one tab.
 * @returns whether the URL had a token
 */
export function takeToken(): boolean {
  const given = new URLSearchParams(location.hash.slice(1));
  const token = location.hash.startsWith('#token=') ? given.get('token') : null;
  if (token === null) return false;
  sessionStorage.setItem('token', token);
  history.replaceState(null, '', address(given.get('page') ?? ''));
  return true;
}

export interface CallObserver {
  readonly onFreshness?: (old: PossiblyOld | undefined) => void;
  /** The person has confirmed the order, and the console waits for the cluster. */
  readonly onSigned?: (() => void) | undefined;
}

function failAsClosed(): never {
  throw new RequestFailed({ kind: 'closed', code: 'CLOSED', message: '' });
}

export async function callApi<Asked extends FlatJson, Answer>(
  { name }: Route<Asked, Answer>,
  query: Asked,
  signal: AbortSignal | null = null,
  { onFreshness, onSigned }: CallObserver = {},
): Promise<Answer> {
  const response = await fetch(`/api/${name}`, {
    method: 'POST',
    headers: { [TOKEN_HEADER]: sessionStorage.getItem('token') ?? '', 'content-type': 'application/json' },
    body: JSON.stringify(query),
    credentials: 'omit',
    signal,
  }).catch(failAsClosed);
  if (response.headers.has(SIGNED_HEADER)) onSigned?.();
  const said = (await response.json().catch(failAsClosed)) as { readonly possiblyOld?: PossiblyOld } & (
    | { readonly answer: Answer }
    | { readonly failure: Failure }
  );
  onFreshness?.(said.possiblyOld);
  if ('failure' in said) throw new RequestFailed(said.failure);
  return said.answer;
}
