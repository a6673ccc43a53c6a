/** The gRPC handlers that list what expires or nears its cap, and that upload and fetch renewed X.509 certificates. */

import { MAX_TLS_CERTIFICATE } from '#state-machine/expiry/commands.js';
import { urgencyOf, type Expiry } from '#state-machine/expiry/expiry.js';
import { bytesOf, countOf } from '#platform/wire/fields.js';
import type { AdminServiceDefinition } from '#platform/wire/gen/taa/v1/AdminService.js';
import { MalformedMessage } from '#platform/wire/malformed.js';
import type { AuthInterceptor } from '../authorize.js';
import type { NodeBackend } from '../backend.js';
import { unary, type Answers } from '../handlers.js';

/** Every node verifies their signatures in one step. */
const MAX_UPLOADED = 16;

export const expiryHandlers = (
  { expiry, read }: Pick<NodeBackend, 'expiry' | 'read'>,
  auth: AuthInterceptor,
) =>
  unary(auth, {
    ListExpiries: async ({ dueOnly, refresh }, caller) => {
      if (refresh) await expiry.refresh();
      const isWanted = (entry: Expiry): boolean => !dueOnly || urgencyOf(entry, Date.now() / 1000) !== 'ok';
      const expiries = expiry.list().filter(isWanted);
      // Every `taactl status` asks, so the read goes on record only if it reveals a device.
      if (expiries.some(({ device }) => device !== '')) read(caller);
      return { expiries };
    },

    ExportCertificates: async ({ before }) => ({
      certificates: await expiry.endingBefore(countOf('before', before)),
    }),

    PutCertificates: async ({ certificates }) => {
      if (certificates.length > MAX_UPLOADED)
        throw new MalformedMessage('certificates', `at most ${MAX_UPLOADED} are taken at once`);
      const checked = certificates.map((der) => bytesOf('certificates', der, 1, MAX_TLS_CERTIFICATE));
      return { refusals: await Promise.all(checked.map((der) => expiry.upload(der))) };
    },
  } satisfies Answers<AdminServiceDefinition>);
