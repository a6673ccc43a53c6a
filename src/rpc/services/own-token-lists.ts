/** The gRPC handler with which a TSA searches the log for its own token lists, to learn whether the record of a token was lost. */

import { textOf } from '#platform/wire/fields.js';
import type { LogServiceDefinition } from '#platform/wire/gen/taa/v1/LogService.js';
import { MalformedMessage } from '#platform/wire/malformed.js';
import type { AuthInterceptor } from '../authorize.js';
import type { NodeBackend } from '../backend.js';
import type { FairQueue } from '../fair-queue.js';
import { unary, type Answers } from '../handlers.js';
import { handleFindEntries, historyInQueue } from './history.js';
import { requireOwnDevice } from './log-service.js';

/** About 600 kB, which the TSA reads on the thread that answers its audits. */
const LISTS_PER_PAGE = 64;

/** The searches share the queue of the subscribers' queries, because all TSAs ask at once after a recovery. */
export const ownTokenListHandlers = (
  backend: Pick<NodeBackend, 'admin' | 'log' | 'history'>,
  auth: AuthInterceptor,
  queue: FairQueue,
) =>
  unary(auth, {
    FindOwnTokenLists: async ({ device, fromTaiNs, toTaiNs, start, proofSize }, caller, signal) => {
      requireOwnDevice(backend, textOf('device', device, 64), caller);
      if (toTaiNs === '0') throw new MalformedMessage('to_tai_ns', 'a search for tokens needs a period');
      // The TSA gives a token up on this answer. A node that lags must not give one, and the index refuses while old records are missing.
      await backend.log.current();
      const search = {
        type: 'tokenList',
        types: [],
        device,
        node: '',
        person: '',
        fromTaiNs: '0',
        tokensFromTaiNs: fromTaiNs,
        tokensToTaiNs: toTaiNs,
        tokenHash: Buffer.alloc(0),
        tokens: [],
        start,
        end: '0',
        count: LISTS_PER_PAGE,
        newest: false,
        partial: true,
        withProofs: false,
        proofSize,
      };
      const { entries, next } = await queue.run(caller.identity, signal, (stepAside) => {
        const history = historyInQueue(backend.history, stepAside);
        return handleFindEntries({ log: backend.log, history }, search, signal);
      });
      return { entries, next };
    },
  } satisfies Answers<LogServiceDefinition>);
